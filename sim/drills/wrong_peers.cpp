// R28: a broker that does not belong to the cluster, or numbers its partitions differently.
#include "sim/drills/directory_edits.h"
#include "sim/drills/log_end.h"
#include "sim/drills/operator.h"

#include <map>

namespace brokersim {
namespace {

using broker::PartitionId;
using broker::server::NewDisk;
using broker::server::ServerConfig;

/// Flags that contradict those of the cluster.
struct Disagreement {
    broker::Topics topics;
    broker::ClusterId cluster;
    std::size_t agreed_topics = 0;  // from the first one on

    [[nodiscard]] ServerConfig apply(ServerConfig flags) const {
        flags.topics = &topics;
        flags.cluster = cluster;
        return flags;
    }
};

Disagreement other_topic_list(Operator& op) {
    std::vector<broker::TopicConfig> list = op.topics().topics();
    std::size_t const agreed = op.mistype_topics(list);
    return {op.other_topics(list), op.flags().cluster, agreed};
}

Disagreement draw_disagreement(Operator& op) {
    std::uint64_t const way = op.random.below(4);
    if (way == 0) {
        op.tell("its flags name another cluster");
        return {op.topics(), op.flags().cluster.next()};
    }
    if (way == 1) {
        op.tell("its flags name one more broker");
        return {op.other_topics(op.topics().topics(), 1), op.flags().cluster};
    }
    return other_topic_list(op);
}

/// Forms another cluster of the same name and size. Returns the directory of its broker with the
/// target's id.
DiskImage form_twin_cluster(Operator& op, const broker::Topics& topics) {
    for (const DrillBroker& twin : op.plan.brokers) {
        ServerConfig flags = twin.flags;
        flags.topics = &topics;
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
std::map<PartitionId, std::pair<broker::Term, LogEnd>> shared_replicas(
    Operator& op, const broker::Topics& topics) {
    std::map<PartitionId, std::pair<broker::Term, LogEnd>> states;
    for (const broker::PartitionInfo& info : topics.partitions()) {
        const broker::Replica* const replica = op.host().serving(info.id);
        if (replica != nullptr && info.replicas != std::vector{op.plan.target}) {
            states[info.id] = {replica->raft().term(), LogEnd::of(*replica)};
        }
    }
    return states;
}

/// The peers have met the target's directory. It then loses that, or only its manifest, and starts
/// with --new-cluster, which was left in its flags.
void found_again(Operator& op) {
    ServerConfig flags = op.flags();
    flags.new_disk = NewDisk::forms;
    if (op.start_peers() == 0 || !op.start(op.directory(), flags) || !op.recover()) {
        return;
    }
    op.cluster.run_for(op.a_while() / 7);
    DiskImage files = op.host().unload();
    std::vector<const DrillBroker*> peers;
    for (const DrillBroker& peer : op.plan.brokers) {
        if (op.cluster[peer.flags.id].is_up()) {
            peers.push_back(&peer);
        }
    }
    bool const keeps_logs = op.random.below(4) == 0 && !op.plan.joined.empty();
    op.tell("it loses its {}, and starts with --new-cluster; one peer restarts, the others stop",
            keeps_logs ? "manifest" : "directory");
    const DrillBroker& peer = *op.pick(peers);
    DiskImage const kept = op.cluster[peer.flags.id].unload();
    for (const DrillBroker* const each : peers) {
        op.cluster[each->flags.id].unload();
    }
    remove_file(files, broker::server::manifest_name);
    DrillHost& witness = op.cluster[peer.flags.id];
    witness.load(kept);
    if (!op.cluster.start(peer.flags.id, peer.flags) ||
        !op.start(keeps_logs ? files : DiskImage{}, flags)) {
        return;
    }
    op.cluster.run_for(op.a_while());
    op.tell_log();
    constexpr std::string_view words = "another data directory";
    if (keeps_logs) {
        op.expect(!witness.has_logged(words), "R28.refused", "is taken for another directory");
        return;
    }
    auto const is_witness = [&](const broker::Member& voter) { return voter.id == peer.flags.id; };
    for (const broker::PartitionInfo& info : op.topics().partitions()) {
        op.expect(!witness.leads(info.id) ||
                      witness.serving(info.id)->raft().configuration().is_quorum(is_witness),
                  "R28.voted",
                  fmt::format("gives n{} the vote that lets it lead {}", peer.flags.id.value(),
                              op.topics().label(info.id)));
    }
    op.expect(witness.has_logged(words) && op.host().has_logged(words), "R28.silent",
              "or its peer does not log that the directory is another one");
}

}  // namespace

void join_with_other_flags(Operator& op) {
    if (op.start_peers() == 0) {
        return;
    }
    op.tell("it has a new disk");
    Disagreement const wrong = draw_disagreement(op);
    const broker::Topics& topics = wrong.topics;
    ServerConfig flags = wrong.apply(op.flags());
    flags.new_disk = NewDisk::replaces;
    flags.new_disk_id = broker::DiskUuid{op.random.next() | 1U};
    op.start({}, flags);
    op.cluster.run_for(op.a_while());
    op.tell_log();
    for (const broker::PartitionInfo& info : topics.partitions()) {
        const broker::Replica* const replica = op.host().serving(info.id);
        op.expect(info.topic < wrong.agreed_topics || replica == nullptr ||
                      LogEnd::of(*replica) == LogEnd{},
                  "R28.flags",
                  fmt::format("takes entries for {} from them", topics.label(info.id)));
    }
    bool const is_only_shorter =
        wrong.agreed_topics > 0 && wrong.agreed_topics == topics.topics().size();
    op.expect(is_only_shorter || op.host().has_logged("disagrees with"), "R28.silent",
              "does not log that its flags differ");
}

void join_on_foreign_directory(Operator& op) {
    std::uint32_t const brokers = op.topics().brokers();
    if (brokers == 1) {
        return;
    }
    if (op.flags().new_disk_id == op.topics().formed_with(op.plan.target).disk && op.coin()) {
        return found_again(op);
    }
    op.tell("it starts on the directory of another cluster of the same name");
    Disagreement const twin =
        op.coin() ? other_topic_list(op) : Disagreement{op.topics(), op.flags().cluster, SIZE_MAX};
    DiskImage const foreign = form_twin_cluster(op, twin.topics);
    // Only peers that have met the right directory can tell the difference.
    std::uint32_t const peers = op.start_peers();
    if (peers == 0 || !op.start(op.directory(), op.flags()) || !op.recover()) {
        return;
    }
    op.cluster.run_for(op.flags().tuning.raft.heartbeat);
    if (!op.start(foreign, twin.apply(op.flags())) || !op.recover()) {
        return;
    }
    auto const before = shared_replicas(op, twin.topics);
    op.cluster.run_until(
        [&] { return !op.host().is_up() || shared_replicas(op, twin.topics) != before; },
        op.a_while());
    op.tell_log();
    op.expect(!op.host().is_up() || shared_replicas(op, twin.topics) == before, "R28.foreign",
              "takes terms or entries from that cluster");
    if (twin.agreed_topics == 0) {
        return;  // the brokers share nothing, and so need not compare their directories
    }
    op.expect(op.host().has_logged("belong to different clusters"), "R28.silent",
              "does not log that its directory is foreign");
    op.expect(op.host().is_up() == (peers <= brokers / 2), "R28.stop",
              op.host().is_up() ? "keeps running against a majority" : "stops for a minority");
}

}  // namespace brokersim
