// What a restart must keep.
//
// L5.reread: after a graceful stop, a start takes large segments from their indexes. A start that
// reads them instead recovers the same log, so no other rule notices a useless index.
// R30.forgotten: a reassignment that a broker has answered is carried out, even if all brokers lose
// power at that moment and stay without a leader for long.
#include "broker_core/protocol/frame.h"
#include "broker_core/protocol/reassignments.h"
#include "sim/drills/directory_edits.h"
#include "sim/drills/operator.h"

#include <algorithm>

namespace brokersim {
namespace {

using broker::BrokerId;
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

void request_move(Operator& op, PartitionId partition, const std::vector<BrokerId>& to) {
    broker::protocol::AlterReassignmentsRequest request;
    broker::protocol::ReassignedTopic& topic = request.topics.add();
    topic.name = op.topics().topic_of(partition).name;
    broker::protocol::ReassignedPartition& asked = topic.partitions.add();
    asked.index = op.topics().partition(partition).index;
    asked.replicas.emplace();
    for (BrokerId const id : to) {
        asked.replicas->push_back(static_cast<std::int32_t>(id.value()));
    }
    Bytes frame;
    broker::protocol::append_request(frame, {}, request);
    op.cluster.request(op.plan.target, ByteSpan{frame}.subspan(sizeof(std::int32_t)));
}

void restart_during_move(Operator& op) {
    if (op.plan.joined.empty() || !op.start_cluster()) {
        return;
    }
    PartitionId const partition = op.pick(op.plan.joined);
    std::vector<BrokerId> const from = op.settled_voters(partition);
    std::vector<BrokerId> to = op.topics().partition(partition).hosts;
    std::erase_if(to, [&](BrokerId) { return op.random.below(3) == 0; });
    auto const view = [&] {
        return op.host().server().node().placement_of(partition, op.cluster.now().monotonic);
    };
    if (from.empty() || to.empty() || to == from || !op.host().is_up() || view().voters != from ||
        !view().moves_to.empty()) {
        return;
    }
    op.host().responses.clear();
    request_move(op, partition, to);
    if (view().moves_to != to ||
        !op.cluster.run_until([&] { return !op.host().responses.empty(); }, op.patience())) {
        return;  // the broker has refused
    }
    op.tell("the broker accepts to move {}; all brokers lose power", op.topics().label(partition));
    for (const DrillBroker& one : op.plan.brokers) {
        op.cluster[one.flags.id].lose_power();
    }
    op.cluster.start(op.plan.target, op.flags());
    if (op.coin()) {
        op.tell("it runs alone for a long time");
        op.cluster.run_for(op.a_while() * 2);
    }
    for (const DrillBroker& peer : op.plan.brokers) {
        if (peer.flags.id != op.plan.target) {
            op.cluster.start(peer.flags.id, peer.flags);
        }
    }
    auto const has_moved = [&] { return op.settled_voters(partition) == to; };
    op.expect(op.cluster.run_until(has_moved, op.patience()), "R30.forgotten",
              "and its peers do not carry out the move");
}

}  // namespace

void restart_after_stop(Operator& op) {
    if (op.plan.brokers.size() > 1 && op.coin()) {
        return restart_during_move(op);
    }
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
