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
    explicit Segments(HardStateFile& hard_state) : hard_state_{hard_state} {}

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
    /// Whether the hard state durably names the active segment, or does not track segments. No
    /// frame is written before, so that recovery notices if the file is lost.
    [[nodiscard]] bool is_active_recorded() const {
        return hard_state_number_ <= hard_state_.durable_number();
    }

private:
    HardStateFile& hard_state_;
    std::vector<LinkedSegment> linked_;
    std::optional<SegmentFile> active_;
    std::uint64_t hard_state_number_ = 0;  // of the slot that names the active segment
};

}  // namespace broker::wal
