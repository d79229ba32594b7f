// InfoLog: a log in the model, from index 1 on, with its configurations. Snapshots do not shorten
// it, and its copies share the memory of equal entries.
#pragma once

#include "broker_core/raft/log.h"
#include "sim/oracle/model/entry.h"
#include "sim/oracle/shared_log.h"

#include <algorithm>
#include <vector>

namespace brokersim {

class InfoLog {
public:
    /// The partition was created with these members, and its offsets begin at `first_offset`.
    explicit InfoLog(Configuration members = {}, std::int64_t first_offset = 0)
        : origin_{.end_offset = first_offset, .log_start = first_offset},
          changes_{{LogIndex{}, std::move(members)}} {}

    [[nodiscard]] LogIndex last_index() const { return LogIndex{entries_.size()}; }
    /// nullptr: the log has no such entry.
    [[nodiscard]] const EntryInfo* at(LogIndex index) const {
        std::uint64_t const position = index.value() - 1;  // index 0 wraps around
        return position < entries_.size() ? &entries_[position] : nullptr;
    }
    /// The same, but with the state of an empty log in place of a missing entry.
    [[nodiscard]] const EntryInfo& operator[](LogIndex index) const {
        const EntryInfo* const entry = at(index);
        return entry == nullptr ? origin_ : *entry;
    }
    [[nodiscard]] const EntryInfo& last() const {
        return entries_.empty() ? origin_ : entries_.back();
    }
    [[nodiscard]] bool holds(LogIndex index, Term term) const {
        const EntryInfo* const entry = at(index);
        return entry != nullptr && entry->term == term;
    }
    /// Whether both logs have the same entries up to and including `index`.
    [[nodiscard]] bool agrees(const InfoLog& other, LogIndex index) const {
        return index <= std::min(last_index(), other.last_index()) &&
               (*this)[index].chain == other[index].chain;
    }
    /// The first entry up to `end` in which the logs differ; 0: none.
    [[nodiscard]] LogIndex first_difference(const InfoLog& other, LogIndex end) const;
    /// The entry that holds `offset`; 0: none. Needs no search if it is the one at `likely`.
    [[nodiscard]] LogIndex index_of(std::int64_t offset, LogIndex likely = {}) const;
    /// The first entry of that term or a later one; 0: none.
    [[nodiscard]] LogIndex first_since(Term term) const;
    /// The last batch with that checksum; 0: none. At the cost of the log.
    [[nodiscard]] LogIndex index_of_batch(std::uint32_t batch_crc) const;
    /// Whether an entry deletes the partition.
    [[nodiscard]] bool ends() const { return last().ends; }
    /// The records at offsets from `start` to `end`, which is not included; at the cost of the log.
    [[nodiscard]] std::uint64_t records_between(std::int64_t start, std::int64_t end) const;
    /// The bytes of the batches up to `last` that have records from `start` on; at their cost.
    [[nodiscard]] std::uint64_t bytes_between(std::int64_t start, LogIndex last) const;

    /// The last configuration up to `index`, committed or not.
    [[nodiscard]] const Configuration& members(LogIndex index = end_of_log) const {
        return change_at(index)->second;
    }
    /// The index of that configuration; 0: the partition was created with it.
    [[nodiscard]] LogIndex changed_at(LogIndex index = end_of_log) const {
        return change_at(index)->first;
    }
    /// Whether `holds` is true of the configuration at `index` or of a later one.
    template <class Holds>
    [[nodiscard]] bool any_members_since(LogIndex index, Holds holds) const {
        return std::ranges::any_of(change_at(index), changes_.end(), holds, &Change::second);
    }

    /// on_disk: the entry's link on the node's disk, if the node keeps only its head in memory.
    void append(const broker::raft::Entry& entry, const Link* on_disk = nullptr);
    /// Appends the next entry of `other`.
    void append_from(const InfoLog& other);
    void push(const EntryInfo& entry) { entries_.push_back(entry); }
    /// Requires first >= 1.
    void truncate(LogIndex first);
    void spill(SpillFile& file) const { entries_.spill(file); }

private:
    using Change = std::pair<LogIndex, Configuration>;
    static constexpr LogIndex end_of_log{UINT64_MAX};

    [[nodiscard]] std::vector<Change>::const_iterator change_at(LogIndex index) const {
        return std::prev(changes_.back().first <= index
                             ? changes_.end()
                             : std::ranges::upper_bound(changes_, index, {}, &Change::first));
    }

    EntryInfo origin_;
    SharedLog<EntryInfo> entries_ = SharedLog<EntryInfo>::original();
    std::vector<Change> changes_;  // ascending, from index 0 on
};

/// The first index from 1 to `end` at which `agrees` is false, given that it stays false from
/// there on, as it does for chains; 0: there is none.
template <class Agrees>
LogIndex first_disagreement(LogIndex end, Agrees agrees) {
    if (end == LogIndex{} || agrees(end)) {
        return {};
    }
    for (LogIndex low; low.next() < end;) {
        LogIndex const middle{(low.value() + end.value()) / 2};
        (agrees(middle) ? low : end) = middle;
    }
    return end;
}

}  // namespace brokersim
