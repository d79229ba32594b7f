// TimeIndex: lets a look-up by time skip the parts of a log that have only earlier records.
//
// Producers choose the timestamps, so they need not ascend. The index keeps an upper bound for each
// span of entries. A truncation leaves the bounds as they are: they still hold.
#pragma once

#include "broker_core/base/ids.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

namespace broker::partition {

class TimeIndex {
public:
    static constexpr std::uint64_t span_entries = 64;

    /// Forgets all entries: now the log begins after the entry `base`.
    void restart(LogIndex base) {
        first_span_ = span_of(base);
        latest_ms_.clear();
    }
    /// The entry at `index`, behind the base, is a batch whose latest record has this time.
    void add(LogIndex index, std::int64_t latest_ms) {
        std::size_t const position = span_of(index) - first_span_;
        if (position >= latest_ms_.size()) {
            latest_ms_.resize(position + 1, INT64_MIN);
        }
        latest_ms_[position] = std::max(latest_ms_[position], latest_ms);
    }
    /// The log no longer has the entries up to `index`, which is not before the base.
    void compact(LogIndex index) {
        std::size_t const gone = std::min(span_of(index) - first_span_, latest_ms_.size());
        latest_ms_.erase(latest_ms_.begin(),
                         latest_ms_.begin() + static_cast<std::ptrdiff_t>(gone));
        first_span_ = span_of(index);
    }
    /// The first entry from `from` on that may have a record of this time or a later one. It may
    /// lie behind the end of the log. from: behind the base.
    [[nodiscard]] LogIndex first_candidate(LogIndex from, std::int64_t timestamp_ms) const {
        std::size_t position = span_of(from) - first_span_;
        while (position < latest_ms_.size() && latest_ms_[position] < timestamp_ms) {
            ++position;
        }
        return std::max(from, LogIndex{(first_span_ + position) * span_entries});
    }

private:
    static std::uint64_t span_of(LogIndex index) { return index.value() / span_entries; }

    std::uint64_t first_span_ = 0;
    std::vector<std::int64_t> latest_ms_;  // by span, from first_span_ on
};

}  // namespace broker::partition
