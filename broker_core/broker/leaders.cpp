// Who leads: what this broker knows from Raft or from the notices of other brokers, and the notices
// that it sends itself.
#include "broker_core/broker/leader_notice.h"
#include "broker_core/broker/node.h"

#include <algorithm>
#include <numeric>

namespace broker {
namespace {

bool is_member(const raft::Configuration& members, BrokerId broker) {
    auto const holds = [broker](const std::vector<Member>& list) {
        return std::any_of(list.begin(), list.end(),
                           [broker](const Member& member) { return member.id == broker; });
    };
    return holds(members.voters) || holds(members.outgoing) || holds(members.learners);
}

}  // namespace

void Node::send_leader_notices(std::span<const PartitionId> partitions) {
    for (std::uint32_t number = 1; number <= topics_.brokers(); ++number) {
        BrokerId const broker{number};
        std::vector<LedPartition> led;
        for (PartitionId const partition : partitions) {
            const Replica* const replica = leading(partition);
            if (broker == config_.identity.node || replica == nullptr ||
                is_member(replica->raft().configuration(), broker)) {
                continue;
            }
            led.push_back(LedPartition{replica->partition(), replica->raft().term(),
                                       raft::ids_of(replica->raft().configuration().voters)});
        }
        if (!led.empty()) {
            network_.send(broker, encode_leader_notice(config_.identity.cluster, led));
        }
    }
}

void Node::announce_leaders(Time now) {
    // A few leaderships fit into one packet, which also makes up for lost notices. To repeat
    // thousands after each election would make a failover quadratic in the partitions.
    constexpr std::size_t repeated_max = 32;
    if (now < next_notice_ && replicas_.size() > repeated_max) {
        send_leader_notices(stepped());
        return;
    }
    next_notice_ = now + config_.tuning.raft.election_timeout * notice_every;
    std::vector<PartitionId> all(replicas_.size());
    std::iota(all.begin(), all.end(), PartitionId{});
    send_leader_notices(all);
}

void Node::maybe_send_leader_notices(Time now) {
    // A leader's heartbeats call this often enough, so notices need no deadline of their own.
    bool const has_begun_to_lead =
        std::ranges::find(facts_, FactKind::became_leader, &Fact::kind) != facts_.end();
    if (state_ != NodeState::syncing && !over() && (now >= next_notice_ || has_begun_to_lead)) {
        announce_leaders(now);
    }
}

void Node::on_leader_notice(Time now, const DatagramReceived& event) {
    Result<std::vector<LedPartition>> const notice = decode_leader_notice(event.bytes);
    if (!notice) {
        return;
    }
    Time const until = now + config_.tuning.raft.election_timeout * notice_counts_for;
    for (const LedPartition& led : *notice) {
        // A broker that was started with more topics may name partitions that are unknown here.
        if (led.partition.value() < replicas_.size() && !is_deleted(led.partition)) {
            const Replica* const replica = replicas_[led.partition.value()].get();
            bool const serves = replica != nullptr && replica->serving();
            heard_leaders_.hear(now, until, event.from, led,
                                serves ? replica->raft().log().last_index() : LogIndex{});
        }
    }
}

Node::Leadership Node::leadership_of(PartitionId partition, Time now) const {
    const Replica* const replica = replicas_[partition.value()].get();
    bool const serves = replica != nullptr && replica->serving();
    const HeardLeaders::Heard* const heard =
        is_deleted(partition) ? nullptr : heard_leaders_.find(partition, now);
    // A broker that is no longer a member has a replica that learns nothing more. A lost election
    // or damage may even have left it with a later term than the leader's.
    if (heard != nullptr && (!serves || heard->term > replica->raft().term() ||
                             (replica->leader() == BrokerId{} &&
                              (heard->term == replica->raft().term() ||
                               heard->log_end == replica->raft().log().last_index())))) {
        return Leadership{heard->leader, heard->voters, heard->term};
    }
    const HeardLeaders::Heard* const last = heard_leaders_.last(partition);
    if (!serves) {
        return Leadership{BrokerId{},
                          last != nullptr ? last->voters : topics_.partition(partition).replicas,
                          Term{}};
    }
    const raft::Raft& raft = replica->raft();
    // Leaders send notices only to non-members. A broker that has rejoined since has a longer log.
    bool const is_outdated =
        last != nullptr && raft.leader() == BrokerId{} &&
        (last->term > raft.term() ||
         (last->term == raft.term() && last->log_end == raft.log().last_index()));
    return Leadership{raft.leader(),
                      is_outdated ? last->voters : raft::ids_of(raft.configuration().voters),
                      raft.term()};
}

}  // namespace broker
