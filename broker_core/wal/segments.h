// Segments: the segments of the log that have durable names. The last one receives the writes.
#pragma once

#include "broker_core/wal/next_segments.h"

#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

namespace broker::wal {

class Segments {
public:
    /// The segments that recovery found. None of them receives writes again.
    void restore(std::vector<LinkedSegment> recovered) { linked_ = std::move(recovered); }
    /// Makes `next` the active segment and closes the previous one. Requires that its name is
    /// durable.
    void activate(SegmentFile next);
    /// Takes out the segments whose entries the base covers, and returns them, oldest first.
    /// nullopt: no segment continues the base yet.
    std::optional<std::vector<SegmentId>> drop_covered(LogIndex base);

    /// In log order.
    [[nodiscard]] const std::vector<LinkedSegment>& linked() const { return linked_; }
    [[nodiscard]] bool contains(SegmentId id) const;
    /// Requires activate().
    [[nodiscard]] const SegmentFile& active() const { return *active_; }

private:
    std::vector<LinkedSegment> linked_;
    std::optional<SegmentFile> active_;
};

}  // namespace broker::wal
