// The position of each entry's frame in the log files, for reading it back.
#pragma once

#include "broker_core/base/check.h"
#include "broker_core/base/fifo.h"
#include "broker_core/base/ids.h"
#include "broker_core/base/paged_list.h"

#include <algorithm>
#include <cstdint>
#include <iterator>

namespace broker::wal {

/// The position of one entry's frame.
struct FramePosition {
    SegmentId segment;
    std::uint64_t offset = 0;  // bytes from the segment's start
    std::uint64_t length = 0;  // bytes, header included
    Term term;                 // of the entry written there
};

/// The positions of the log's entries by index, without gaps, from start() + 1 on. A long log has
/// millions, so what neighbours share is kept once, and the rest in pages.
class FramePositions {
public:
    FramePositions() = default;
    /// file: as for PagedList.
    explicit FramePositions(PageFile* file) : places_{file} {}

    /// Forgets all positions. The next entry is start + 1.
    void restart(LogIndex start) {
        start_ = start;
        places_.clear();
        runs_.clear();
    }
    /// Adds the position of the entry last() + 1.
    void append(const FramePosition& place) {
        CHECK(place.offset <= UINT32_MAX);
        CHECK(place.length <= UINT32_MAX);
        if (runs_.empty() || runs_.back().segment != place.segment ||
            runs_.back().term != place.term) {
            runs_.push_back(Run{last().next(), place.segment, place.term});
        }
        places_.push_back(Place{static_cast<std::uint32_t>(place.offset),
                                static_cast<std::uint32_t>(place.length)});
    }
    /// Removes the entries from `first` on. Requires first > start().
    void truncate(LogIndex first) {
        CHECK(first > start_);
        if (first <= last()) {
            places_.truncate(first.value() - start_.value() - 1);
        }
        while (!runs_.empty() && runs_.back().first > last()) {
            runs_.pop_back();
        }
    }
    /// Removes the entries up to `index`.
    void forget_to(LogIndex index) {
        if (index > start_) {
            std::uint64_t const gone =
                std::min<std::uint64_t>(index.value() - start_.value(), places_.size());
            places_.drop_front(gone);
            start_ = start_ + gone;
        }
        while (!runs_.empty() && end_of(runs_.begin()) <= start_) {
            runs_.pop_front();
        }
    }

    /// The index of the first entry, if there is one.
    [[nodiscard]] LogIndex first() const { return start_.next(); }
    [[nodiscard]] LogIndex last() const { return start_ + places_.size(); }
    [[nodiscard]] bool holds(LogIndex index) const { return index > start_ && index <= last(); }
    /// Requires holds(index).
    [[nodiscard]] FramePosition at(LogIndex index) const {
        CHECK(holds(index));
        const Run* const behind =
            std::upper_bound(runs_.begin(), runs_.end(), index,
                             [](LogIndex wanted, const Run& run) { return wanted < run.first; });
        const Run& run = *std::prev(behind);
        Place const place = places_[index.value() - start_.value() - 1];
        return FramePosition{run.segment, place.offset, place.length, run.term};
    }
    /// The last entry that is in this segment or an earlier one; first() - 1 if there is none.
    [[nodiscard]] LogIndex last_in(SegmentId segment) const {
        for (const Run* run = runs_.end(); run != runs_.begin();) {
            --run;
            if (run->segment <= segment) {
                return end_of(run);
            }
        }
        return start_;
    }

private:
    struct Place {
        std::uint32_t offset;
        std::uint32_t length;
    };
    /// Entries with one segment and term, from `first` to the next run.
    struct Run {
        LogIndex first;
        SegmentId segment;
        Term term;
    };

    [[nodiscard]] LogIndex end_of(const Run* run) const {
        const Run* const next = std::next(run);
        return next == runs_.end() ? last() : next->first.previous();
    }

    LogIndex start_;
    PagedList<Place> places_;  // entry start_ + 1 + i is at position i
    Fifo<Run> runs_;
};

}  // namespace broker::wal
