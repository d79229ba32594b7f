// lost_file and cut_file: a segment vanishes or loses its end, as after a repair of the file system
// or an incomplete copy.
//
// The next segment or the hard state records a segment's name and size, so recovery must report the
// damage. The faults spare data that neither records: its loss would be silent, like that of
// stale_image.
#include "sim/faults/damaged_places.h"
#include "sim/oracle/disk/proven_frames.h"
#include "sim/oracle/disk_truth.h"

namespace brokersim {
namespace {

std::vector<RecordedSegment> recorded_on(const FaultScene& scene, std::uint32_t host) {
    std::vector<RecordedSegment> all;
    for (std::uint32_t const partition : scene.topics.existing_partitions()) {
        std::vector<RecordedSegment> const some =
            recorded_segments(scene.disks.truth().files(host + 1, broker::PartitionId{partition}));
        all.insert(all.end(), some.begin(), some.end());
    }
    return all;
}

/// Picks a random log segment. Sealed segments far outnumber each log's newest segment, so a third
/// of the picks choose among the newest segments only.
RecordedSegment draw_segment(FaultScene& scene, std::vector<RecordedSegment> segments) {
    if (std::ranges::any_of(segments, &RecordedSegment::is_newest) && scene.random.below(3) == 0) {
        std::erase_if(segments, [](const RecordedSegment& one) { return !one.is_newest; });
    }
    return segments[scene.random.below(segments.size())];
}

class LostFile final : public DamageWithRestart {
    bool strike(FaultScene& scene, std::uint32_t host) override {
        std::vector<RecordedSegment> const segments = recorded_on(scene, host);
        if (segments.empty() || !allowed(scene, host, DamageClass::detectable)) {
            return false;
        }
        scene.disks.disk(host).faults().damage.lose(scene.index,
                                                    draw_segment(scene, segments).inode);
        return true;
    }
};

class CutFile final : public DamageWithRestart {
    bool strike(FaultScene& scene, std::uint32_t host) override {
        std::vector<RecordedSegment> segments = recorded_on(scene, host);
        std::erase_if(segments, [](const RecordedSegment& one) { return one.frames.empty(); });
        if (segments.empty() || !allowed(scene, host, DamageClass::detectable)) {
            return false;
        }
        RecordedSegment const segment = draw_segment(scene, segments);
        const FrameSpan& frame = segment.frames[scene.random.below(segment.frames.size())];
        // Half of the time, the file is truncated between two frames, which leaves no torn frame.
        std::uint64_t const kept =
            scene.random.below(2) == 0 ? 0 : scene.random.below(frame.end - frame.offset);
        scene.disks.disk(host).faults().damage.cut(scene.index, segment.inode, frame.offset + kept);
        return true;
    }
};

}  // namespace

std::unique_ptr<ActiveFault> make_lost_file() {
    return std::make_unique<LostFile>();
}

std::unique_ptr<ActiveFault> make_cut_file() {
    return std::make_unique<CutFile>();
}

}  // namespace brokersim
