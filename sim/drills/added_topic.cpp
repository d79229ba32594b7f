// R28: a topic is appended to the flags of one broker after the other, and at some point of that
// the target may lose its disk.
#include "sim/drills/operator.h"

#include <algorithm>
#include <set>

namespace brokersim {
namespace {

using broker::BrokerId;
using broker::PartitionId;
using broker::server::ServerConfig;

broker::Topics with_added_topic(const Operator& op) {
    std::vector<broker::TopicConfig> list = op.topics().topics();
    broker::TopicConfig& added = list.emplace_back();
    added.name = "drill";
    added.replication_factor = op.topics().brokers();
    return op.other_topics(list);
}

class Rollout {
public:
    explicit Rollout(Operator& op)
        : op_{op},
          longer_{with_added_topic(op)},
          added_{longer_.partitions().back().id},
          held_{op.plan.joined.begin(), op.plan.joined.end()} {}

    void append_on(BrokerId id) {
        op_.tell("n{} restarts with one more topic", id.value());
        ServerConfig flags = op_.plan.brokers[id.value() - 1].flags;
        flags.topics = &longer_;
        op_.cluster[id].load(op_.cluster[id].unload());
        op_.expect(op_.cluster.start(id, flags), "R28.appended", "or a peer refuses the topic");
        target_has_topic_ = target_has_topic_ || id == op_.plan.target;
        pass_time();
    }

    /// The operator may forget the added topic.
    void replace_disk() {
        const broker::Replica* const replica =
            target_has_topic_ ? op_.host().serving(added_) : nullptr;
        if (replica != nullptr && replica->raft().term() != broker::Term{}) {
            held_.insert(added_);
        }
        ServerConfig flags = op_.flags();
        flags.new_disk = broker::server::NewDisk::replaces;
        flags.new_disk_id = broker::DiskUuid{op_.random.next() | 1U};
        target_has_topic_ = target_has_topic_ && op_.coin();
        flags.topics = target_has_topic_ ? &longer_ : flags.topics;
        op_.tell("it starts on a new disk, {} that topic", target_has_topic_ ? "with" : "without");
        op_.start({}, flags);
        has_new_disk_ = true;
        pass_time();
    }

    /// is_founder: the manual promises that the target votes on the added topic at once.
    void finish(bool is_founder) {
        append_on(op_.plan.target);
        op_.recover();
        op_.tell_log();
        const broker::Replica* const replica = op_.host().serving(added_);
        op_.expect(replica != nullptr && (!is_founder || replica->raft().membership().is_voter()),
                   "R28.appended", "does not vote on the added topic");
        if (op_.coin()) {
            lose_majority();
        }
        op_.tell("it restarts without that topic");
        op_.expect(!op_.start(op_.host().unload(), op_.flags()), "R27.started",
                   "starts, although it must refuse");
    }

private:
    /// The target must be able to go on alone, whichever member it is in the added topic.
    void lose_majority() {
        for (const DrillBroker& peer : op_.plan.brokers) {
            if (peer.flags.id != op_.plan.target) {
                op_.cluster[peer.flags.id].unload();
            }
        }
        op_.cluster.run_for(op_.a_while() / 2);
        const broker::raft::Raft& raft = op_.host().serving(added_)->raft();
        if (raft.term() == broker::Term{}) {
            return;
        }
        ServerConfig flags = op_.flags();
        flags.topics = &longer_;
        flags.repairs.forced_leaders = {{added_, raft.term(), raft.term()}};
        op_.tell("all other brokers are lost, and it starts with --force-leader for that topic");
        op_.start(op_.host().unload(), flags);
        bool const leads =
            op_.cluster.run_until([this] { return op_.host().leads(added_); }, op_.patience());
        op_.tell_log();
        op_.expect(leads, "R29.stuck", "does not come to lead " + longer_.label(added_));
    }

    void pass_time() {
        op_.cluster.run_for(op_.a_while() / 2);
        for (PartitionId const partition : held_) {
            bool const is_listed = partition != added_ || target_has_topic_;
            const broker::Replica* const replica =
                has_new_disk_ && is_listed ? op_.host().serving(partition) : nullptr;
            op_.expect(replica == nullptr || replica->raft().membership().self() !=
                                                 longer_.formed_with(op_.plan.target),
                       "R28.founder",
                       "is the founding member of " + longer_.label(partition) +
                           " again, without that member's votes and entries");
        }
    }

    Operator& op_;
    broker::Topics longer_;
    PartitionId added_;
    std::set<PartitionId> held_;  // by the target's former disk
    bool target_has_topic_ = false;
    bool has_new_disk_ = false;
};

}  // namespace

void append_topic(Operator& op) {
    std::uint32_t const brokers = op.topics().brokers();
    bool const is_founding = op.flags().new_disk_id == op.topics().formed_with(op.plan.target).disk;
    if (!is_founding || op.start_peers() + 1 < brokers || !op.start(op.directory(), op.flags())) {
        return;
    }
    std::vector<BrokerId> order;
    for (BrokerId id{1}; id.value() <= brokers; ++id) {
        order.insert(order.begin() + static_cast<std::ptrdiff_t>(op.random.below(id.value())), id);
    }
    // The disk is lost before this many restarts are done; beyond the last one: not at all.
    std::uint64_t const loss = brokers == 1 ? UINT64_MAX : op.random.below(brokers + 2);
    Rollout rollout{op};
    for (std::uint32_t done = 0; done <= brokers; ++done) {
        if (done == loss) {
            rollout.replace_disk();
        }
        if (done < brokers) {
            rollout.append_on(order[done]);
        }
    }
    rollout.finish(loss == 0 || loss > brokers);
}

}  // namespace brokersim
