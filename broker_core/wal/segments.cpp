// Adds segments at the end of the log, and drops them at its start.
#include "broker_core/wal/segments.h"

#include "broker_core/base/check.h"

#include <algorithm>
#include <iterator>

namespace broker::wal {

void Segments::activate(SegmentFile next) {
    CHECK(next.file.renamed());
    CHECK(linked_.empty() || linked_.back().id < next.id);
    linked_.push_back(LinkedSegment{next.id, next.first_index});
    active_ = std::move(next);
}

std::optional<std::vector<SegmentId>> Segments::drop_covered(LogIndex base) {
    // The newest segment that begins within the base or directly after it: it and its successors
    // hold all remaining entries.
    auto const first = std::find_if(
        linked_.rbegin(), linked_.rend(),
        [base](const LinkedSegment& segment) { return segment.first_index <= base.next(); });
    if (first == linked_.rend()) {
        return std::nullopt;
    }
    auto const keep = std::prev(first.base());
    std::vector<SegmentId> covered;
    std::ranges::transform(linked_.begin(), keep, std::back_inserter(covered), &LinkedSegment::id);
    linked_.erase(linked_.begin(), keep);
    return covered;
}

bool Segments::contains(SegmentId id) const {
    return std::ranges::find(linked_, id, &LinkedSegment::id) != linked_.end();
}

}  // namespace broker::wal
