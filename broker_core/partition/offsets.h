// The Kafka offsets of each log entry: derived from the log, never stored.
//
// A data batch occupies as many offsets as it has records. Offsets are assigned in the same step
// that appends the entry, so they are contiguous, and a rejected batch leaves no gap.
//
// Control entries occupy no offset, so that offsets count records. In logs of the first release
// each of them occupies one. Such a log keeps the offsets that its clients know: only from a
// control entry of the kind `count_records` on do offsets count records.
#pragma once

#include "broker_core/base/ids.h"
#include "broker_core/base/paged_list.h"
#include "broker_core/partition/time_index.h"

#include <algorithm>
#include <cstdint>

namespace broker::partition {

class Offsets {
public:
    Offsets() = default;
    /// file: as for PagedList.
    explicit Offsets(PageFile* file) : ends_{file} {}

    /// Forgets all entries: now the log begins after the entry `base_index`, which ends at offset
    /// `base_end`.
    void restart(LogIndex base_index, Offset base_end, bool counts_records) {
        base_index_ = base_index;
        base_end_ = base_end;
        ends_.clear();
        times_.restart(base_index);
        counts_from_ = counts_records ? base_index : never;
    }

    /// Offset after the last entry: the base offset of the next one (log end offset).
    [[nodiscard]] Offset log_end() const { return ends_.empty() ? base_end_ : ends_.back(); }
    [[nodiscard]] LogIndex last_index() const { return base_index_ + ends_.size(); }
    /// Whether a control entry that is appended next would occupy no offset.
    [[nodiscard]] bool counts_records() const { return counts_from_ != never; }

    /// The same of a control entry that followed the base directly.
    [[nodiscard]] bool base_counts_records() const { return counts_from_ <= base_index_; }

    /// First offset of the entry at `index`, or of the next record if it has none; log_end() for
    /// last_index() + 1.
    [[nodiscard]] Offset base_of(LogIndex index) const { return end_of(index.previous()); }
    /// Offset after the entry at `index`; the base's for the base and all earlier entries. Requires
    /// index <= last_index().
    [[nodiscard]] Offset end_of(LogIndex index) const {
        return index <= base_index_ ? base_end_ : ends_[index.value() - base_index_.value() - 1];
    }
    /// The entry that contains `offset`; last_index() + 1 for log_end() and beyond, the first entry
    /// of the log for earlier offsets.
    [[nodiscard]] LogIndex index_of(Offset offset) const {
        std::size_t const before =
            ends_.partition_point([offset](Offset end) { return end <= offset; });
        return base_index_ + before + 1;
    }

    [[nodiscard]] const TimeIndex& times() const { return times_; }

    /// Appends a batch of `records` >= 1 records. latest_ms: the largest of their timestamps.
    void append_batch(std::int64_t records, std::int64_t latest_ms) {
        ends_.push_back(log_end() + records);
        times_.add(last_index(), latest_ms);
    }
    enum class Control : std::uint8_t { count_records, other };
    void append_control(Control kind) {
        if (kind == Control::count_records && !counts_records()) {
            counts_from_ = last_index().next();
        }
        ends_.push_back(log_end() + (counts_records() ? 0 : 1));
    }
    /// Removes every entry from `first` >= 1 on.
    void truncate(LogIndex first) {
        ends_.truncate(
            std::min<std::size_t>(ends_.size(), first.value() - base_index_.value() - 1));
        if (counts_from_ > last_index()) {
            counts_from_ = never;
        }
    }
    /// Removes the entries up to `index` <= last_index().
    void compact(LogIndex index) {
        base_end_ = end_of(index);
        ends_.drop_front(index.value() - base_index_.value());
        times_.compact(index);
        base_index_ = index;
    }

private:
    static constexpr LogIndex never{UINT64_MAX};

    LogIndex base_index_;
    Offset base_end_;
    PagedList<Offset> ends_;        // entry base_index_ + 1 + i is at position i; ascending
    LogIndex counts_from_ = never;  // the first entry from which on offsets count records
    TimeIndex times_;
};

}  // namespace broker::partition
