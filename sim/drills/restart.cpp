// L5.reread: after a graceful stop, a start takes large segments from their indexes. A start that
// reads them instead recovers the same log, so no other rule notices a useless index.
#include "sim/drills/directory_edits.h"
#include "sim/drills/operator.h"

#include <algorithm>

namespace brokersim {
namespace {

using broker::PartitionId;

/// The partitions whose logs the running target has recovered without damage.
std::vector<PartitionId> sound_logs(Operator& op) {
    std::vector<PartitionId> sound;
    for (PartitionId const partition : op.plan.joined) {
        const broker::Replica* const replica = op.host().serving(partition);
        if (replica != nullptr && replica->raft().ballot().can_vote() &&
            !replica->records().ending()) {
            sound.push_back(partition);
        }
    }
    return sound;
}

/// Whether a segment leaves a start no reason to read it. It may copy the last segment instead of
/// continuing it, and must truncate one that still has its allocated size.
bool has_sealed_segment(const DiskImage& files, PartitionId partition,
                        std::uint64_t segment_bytes) {
    std::vector<std::string> names = log_files(files, partition);
    std::erase_if(names, [](const std::string& name) { return !name.ends_with(".log"); });
    return std::ranges::any_of(names, [&](const std::string& name) {
        return name != std::ranges::max(names) && find_file(files, name)->size != segment_bytes;
    });
}

}  // namespace

void restart_after_stop(Operator& op) {
    broker::server::ServerConfig flags = op.flags();
    flags.tuning.wal.index_bytes = 1;  // every segment is large
    if (!op.start(op.directory(), flags) || !op.recover()) {
        return;
    }
    op.cluster.run_for(op.a_while());
    std::vector<PartitionId> const sound = sound_logs(op);
    if (sound.empty()) {
        return;
    }
    op.tell("the broker stops gracefully, and starts again");
    op.cluster.signal_stop(op.plan.target);
    op.cluster.run_until([&] { return !op.host().is_up(); }, op.patience());
    bool const is_clean = op.host().log().ends_with("stopped\n");
    DiskImage const files = op.host().unload();
    auto const is_indexed = [&](PartitionId one) {
        return has_sealed_segment(files, one, flags.tuning.wal.segment_bytes);
    };
    if (is_clean && std::ranges::any_of(sound, is_indexed) && op.start(files, flags) &&
        op.recover()) {
        op.tell_log();
        const broker::Probes& probes = op.host().server().node().probes();
        op.expect(probes.count(broker::Probe::recovery_used_index) > 0, "L5.reread",
                  "reads all its segments, and takes none from its index");
    }
}

}  // namespace brokersim
