// R28: a broker that does not belong to the cluster, or numbers its partitions differently.
#include "sim/drills/log_end.h"
#include "sim/drills/operator.h"

#include <map>

namespace brokersim {
namespace {

using broker::PartitionId;
using broker::server::NewDisk;
using broker::server::ServerConfig;

/// Forms another cluster with the same flags. Returns the directory of its broker with the
/// target's id.
DiskImage form_twin_cluster(Operator& op) {
    for (const DrillBroker& twin : op.plan.brokers) {
        ServerConfig flags = twin.flags;
        flags.new_disk = NewDisk::forms;
        op.cluster[flags.id].load({});
        op.cluster.start(flags.id, flags);
    }
    op.cluster.run_for(op.a_while() / 2);
    DiskImage files = op.host().unload();
    for (const DrillBroker& twin : op.plan.brokers) {
        op.cluster[twin.flags.id].unload();
    }
    return files;
}

/// The term and log of each replica that the target cannot change without its peers.
std::map<PartitionId, std::pair<broker::Term, LogEnd>> shared_replicas(Operator& op) {
    std::map<PartitionId, std::pair<broker::Term, LogEnd>> states;
    for (const broker::PartitionInfo& info : op.topics().partitions()) {
        const broker::Replica* const replica = op.host().serving(info.id);
        if (replica != nullptr && info.replicas != std::vector{op.plan.target}) {
            states[info.id] = {replica->raft().term(), LogEnd::of(*replica)};
        }
    }
    return states;
}

}  // namespace

void join_with_other_topics(Operator& op) {
    if (op.start_peers() == 0) {
        return;
    }
    std::vector<broker::TopicConfig> list = op.topics().topics();
    std::size_t const disputed = op.random.below(list.size());
    if (disputed + 1 < list.size() && op.coin()) {
        op.tell("it has a new disk, and lists {} after the next topic", list[disputed].name);
        std::swap(list[disputed], list[disputed + 1]);
    } else {
        op.tell("it has a new disk, and another name for {}", list[disputed].name);
        list[disputed].name = "drill";
    }
    broker::Topics const topics = op.other_topics(list);
    ServerConfig flags = op.flags();
    flags.topics = &topics;
    flags.new_disk = NewDisk::replaces;
    flags.new_disk_id = broker::DiskUuid{op.random.next() | 1U};
    op.start({}, flags);
    op.cluster.run_for(op.a_while());
    op.tell_log();
    for (const broker::PartitionInfo& info : topics.partitions()) {
        const broker::Replica* const replica = op.host().serving(info.id);
        op.expect(info.topic < disputed || replica == nullptr || LogEnd::of(*replica) == LogEnd{},
                  "R28.topics",
                  fmt::format("stores the entries of another topic as {}", topics.label(info.id)));
    }
    op.expect(op.host().has_logged("disagrees with"), "R28.silent",
              "does not log that its topics differ");
}

void join_on_foreign_directory(Operator& op) {
    std::uint32_t const brokers = op.topics().brokers();
    if (brokers == 1) {
        return;
    }
    DiskImage const foreign = form_twin_cluster(op);
    // Only peers that have met the right directory can tell the difference.
    std::uint32_t const peers = op.start_peers();
    if (peers == 0 || !op.start(op.directory(), op.flags()) || !op.recover()) {
        return;
    }
    op.cluster.run_for(op.flags().tuning.raft.heartbeat);
    op.tell("it starts on the directory of another cluster that has the same flags");
    if (!op.start(foreign, op.flags()) || !op.recover()) {
        return;
    }
    auto const before = shared_replicas(op);
    op.cluster.run_until([&] { return !op.host().is_up() || shared_replicas(op) != before; },
                         op.a_while());
    op.tell_log();
    op.expect(!op.host().is_up() || shared_replicas(op) == before, "R28.foreign",
              "takes terms or entries from that cluster");
    op.expect(op.host().has_logged("belong to different clusters"), "R28.silent",
              "does not log that its directory is foreign");
    op.expect(op.host().is_up() == (peers <= brokers / 2), "R28.stop",
              op.host().is_up() ? "keeps running against a majority" : "stops for a minority");
}

}  // namespace brokersim
