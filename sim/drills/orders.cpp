// R31.order: a healthy cluster accepts what an administrator orders, and carries it out.
//
// In the run itself a fault may explain any refusal. Here all brokers are up, their logs are equal,
// and no message is lost.
#include "broker_core/groups/offset_table.h"
#include "sim/drills/operator.h"

#include <algorithm>

namespace brokersim {
namespace {

using broker::BrokerId;
using broker::PartitionId;

/// A partition with its leader, at the moment of the order.
struct Ordered {
    Operator& op;
    PartitionId partition;
    BrokerId leader;
    std::vector<BrokerId> voters;

    [[nodiscard]] const broker::Replica* on(BrokerId broker) const {
        return op.cluster[broker].serving(partition);
    }

    [[nodiscard]] bool is_healthy() const {
        const broker::raft::Raft& raft = on(leader)->raft();
        auto const is_idle = [&](const DrillBroker& one) {
            const DrillHost& host = op.cluster[one.flags.id];
            return host.is_up() && host.server()
                                       .node()
                                       .placement_of(partition, op.cluster.now().monotonic)
                                       .moves_to.empty();
        };
        auto const is_ready = [&](const broker::Member& voter) {
            const broker::Replica* const replica = on(voter.id);
            return replica != nullptr && replica->raft().ballot().can_vote() &&
                   replica->raft().commit() == raft.log().last_index() &&
                   (voter.id == leader || raft.leadership().could_lead(voter));
        };
        return !raft.leadership().transferring() && raft.configuration().learners.empty() &&
               std::ranges::all_of(op.plan.brokers, is_idle) &&
               std::ranges::all_of(raft.configuration().voters, is_ready);
    }

    void demand(const decltype(broker::AdminRequested::what)& what, std::string_view text,
                const std::function<bool()>& is_done) const {
        op.tell("on a healthy cluster, n{} is ordered to {} {}", leader.value(), text,
                op.topics().label(partition));
        DrillHost& host = op.cluster[leader];
        host.step(op.cluster.now(), broker::AdminRequested{1, partition, what});
        op.expect(host.is_up() &&
                      std::ranges::contains(host.server().node().facts(),
                                            broker::FactKind::admin_accepted, &broker::Fact::kind),
                  "R31.order", "and its peers refuse the order");
        op.expect(op.cluster.run_until(is_done, op.patience()), "R31.order",
                  "and its peers do not carry out the order");
    }
};

void order_transfer(const Ordered& at) {
    if (BrokerId const to = at.op.pick(at.voters); to != at.leader) {
        at.demand(broker::TransferLeadership{to}, fmt::format("let n{} lead", to.value()),
                  [&] { return at.op.cluster[to].leads(at.partition); });
    }
}

void order_demotion(const Ordered& at) {
    broker::ChangeMembers change{at.on(at.leader)->raft().configuration().voters, {}};
    broker::Member const demoted = at.op.pick(change.voters);
    if (std::erase(change.voters, demoted); !change.voters.empty()) {
        change.learners = at.op.coin() ? std::vector{demoted} : std::vector<broker::Member>{};
        at.demand(change, fmt::format("take the vote of n{} in", demoted.id.value()), [&] {
            return at.op.settled_voters(at.partition) == broker::raft::ids_of(change.voters);
        });
    }
}

void order_move(const Ordered& at) {
    std::vector<BrokerId> to = at.op.topics().partition(at.partition).hosts;
    std::erase_if(to, [&](BrokerId) { return at.op.random.below(3) == 0; });
    if (!to.empty() && to != at.voters) {
        at.demand(broker::ReassignPartition{to}, "move",
                  [&] { return at.op.settled_voters(at.partition) == to; });
    }
}

void order_trim(const Ordered& at) {
    const broker::Replica& led = *at.on(at.leader);
    broker::Offset const before{
        at.op.random.between(led.records().log_start().value(), led.high_watermark().value())};
    at.demand(broker::DeleteRecords{before},
              fmt::format("delete the records below {} of", before.value()), [&] {
                  return std::ranges::all_of(at.voters, [&](BrokerId voter) {
                      return at.on(voter) != nullptr &&
                             at.on(voter)->records().log_start() >= before;
                  });
              });
}

void order_deletion(const Ordered& at) {
    at.demand(broker::DeletePartition{}, "delete", [&] {
        return std::ranges::all_of(at.voters, [&](BrokerId voter) {
            return at.op.cluster[voter].is_up() && at.on(voter) == nullptr;
        });
    });
}

}  // namespace

void give_order(Operator& op) {
    if (op.plan.joined.empty() || !op.start_cluster()) {
        return;
    }
    PartitionId const partition = op.pick(op.plan.joined);
    std::optional<BrokerId> const leader = op.settled_leader(partition);
    if (!leader) {
        return;
    }
    std::vector orders{order_transfer, order_demotion, order_move};
    if (op.topics().topic_of(partition).name != broker::groups::offsets_topic) {
        orders.insert(orders.end(), {order_trim, order_deletion});
    }
    if (Ordered const at{op, partition, *leader, op.settled_voters(partition)}; at.is_healthy()) {
        op.pick(orders)(at);
    }
}

}  // namespace brokersim
