// Sends and receives leader notices, and weighs them against the replica's own view.
#include "broker_core/broker/leaders.h"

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

void hear(HeardLeaders& heard, Time now, PartitionId partition, HeardLeader notice) {
    const HeardLeader* const before = heard.find(partition, now);
    if (before == nullptr || notice.term >= before->term) {
        heard.store(now, partition, std::move(notice));
    }
}

void Leaders::send_notices(std::span<const PartitionId> partitions) {
    for (std::uint32_t number = 1; number <= env_.topics.brokers(); ++number) {
        BrokerId const broker{number};
        std::vector<LedPartition> led;
        for (PartitionId const partition : partitions) {
            const Replica* const replica = replicas_.leading(partition);
            if (broker == env_.self || replica == nullptr ||
                is_member(replica->raft().configuration(), broker)) {
                continue;
            }
            led.push_back(LedPartition{replica->partition(), replica->raft().term(),
                                       raft::ids_of(replica->raft().configuration().voters)});
        }
        if (!led.empty()) {
            env_.network.send(broker, encode_leader_notice(env_.cluster, led));
        }
    }
}

void Leaders::announce(Time now) {
    // A few leaderships fit into one packet, which also makes up for lost notices. To repeat
    // thousands after each election would make a failover quadratic in the partitions.
    constexpr std::size_t repeated_max = 32;
    if (!timer_.is_due(now) && replicas_.size() > repeated_max) {
        send_notices(replicas_.stepped().list());
        return;
    }
    timer_.restart(now);
    std::vector<PartitionId> all(replicas_.size());
    std::iota(all.begin(), all.end(), PartitionId{});
    send_notices(all);
}

void Leaders::on_notice(Time now, const DatagramReceived& event) {
    Result<std::vector<LedPartition>> const notice = decode_leader_notice(event.bytes);
    if (!notice) {
        return;
    }
    for (const LedPartition& led : *notice) {
        // A broker that was started with more topics may name partitions that are unknown here.
        if (led.partition.value() < replicas_.size() && !replicas_.is_deleted(led.partition)) {
            const Replica* const replica = replicas_.get(led.partition);
            bool const serves = replica != nullptr && replica->serving();
            LogIndex const log_end = serves ? replica->raft().log().last_index() : LogIndex{};
            hear(heard_, now, led.partition, {event.from, led.term, led.voters, log_end});
        }
    }
}

Leadership Leaders::leadership_of(PartitionId partition, Time now) const {
    const Replica* const replica = replicas_.get(partition);
    bool const serves = replica != nullptr && replica->serving();
    const HeardLeader* const heard =
        replicas_.is_deleted(partition) ? nullptr : heard_.find(partition, now);
    // A broker that is no longer a member has a replica that learns nothing more. A lost election
    // or damage may even have left it with a later term than the leader's.
    if (heard != nullptr && (!serves || heard->term > replica->raft().term() ||
                             (replica->leader() == BrokerId{} &&
                              (heard->term == replica->raft().term() ||
                               heard->log_end == replica->raft().log().last_index())))) {
        return Leadership{heard->leader, heard->voters, heard->term};
    }
    const HeardLeader* const last = heard_.last(partition);
    if (!serves) {
        return Leadership{
            BrokerId{}, last != nullptr ? last->voters : env_.topics.partition(partition).replicas,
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

bool Leaders::exists(const TopicConfig& topic, Time now) const {
    PartitionId const first = env_.topics.first_of(topic);
    for (std::uint32_t index = 0; index < topic.partitions; ++index) {
        if (replicas_.exists(first + index) ||
            leadership_of(first + index, now).leader != BrokerId{}) {
            return true;
        }
    }
    return false;
}

const TopicConfig* Leaders::existing_topic(std::string_view name, Time now) const {
    std::optional<PartitionId> const first = env_.topics.find(name, 0);
    if (first && exists(env_.topics.topic_of(*first), now)) {
        return &env_.topics.topic_of(*first);
    }
    return nullptr;
}

}  // namespace broker
