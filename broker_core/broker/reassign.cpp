// Requests of administrators' clients that move partitions between brokers (KIP-455), and how the
// brokers carry them out: see reassignment.h.
#include "broker_core/broker/leader_notice.h"
#include "broker_core/broker/node.h"
#include "broker_core/protocol/reassignments.h"

#include <algorithm>

namespace broker {
namespace {

using protocol::KafkaError;

/// Election timeouts until a wish that is not repeated is forgotten.
constexpr std::int64_t wish_counts_for = 4 * notice_every;

std::vector<BrokerId> without(const std::vector<BrokerId>& all,
                              const std::vector<BrokerId>& others) {
    std::vector<BrokerId> rest;
    std::set_difference(all.begin(), all.end(), others.begin(), others.end(),
                        std::back_inserter(rest));
    return rest;
}

void add_all(protocol::List<std::int32_t>& list, const std::vector<BrokerId>& brokers) {
    for (BrokerId const broker : brokers) {
        list.push_back(static_cast<std::int32_t>(broker.value()));
    }
}

/// The brokers, ascending; nullopt if one is there twice, unknown, or cannot hold the partition.
std::optional<std::vector<BrokerId>> replicas_of(const protocol::List<std::int32_t>& ids,
                                                 const std::vector<BrokerId>& hosts) {
    std::vector<BrokerId> brokers;
    for (std::int32_t const id : ids) {
        brokers.emplace_back(static_cast<std::uint32_t>(id));
    }
    std::sort(brokers.begin(), brokers.end());
    bool const valid = !brokers.empty() &&
                       std::adjacent_find(brokers.begin(), brokers.end()) == brokers.end() &&
                       std::includes(hosts.begin(), hosts.end(), brokers.begin(), brokers.end());
    return valid ? std::optional{brokers} : std::nullopt;
}

/// Such a replica may lack a change of members that is too old for the leader to rebase a wish
/// over it.
bool is_catching_up(const Replica* replica, Time now) {
    return replica != nullptr && replica->serving() && replica->raft().is_catching_up(now);
}

}  // namespace

// ---------------------------------------------------------------------------------------------
// Requests

Node::Reassigning Node::reassigning(PartitionId partition, Time now) const {
    std::vector<BrokerId> from = leadership_of(partition, now).voters;
    std::vector<BrokerId> to = from;
    const Replica* const replica = replicas_[partition.value()].get();
    // A broker that has left the group hears no leader, and not how the change ended.
    bool const follows = replica != nullptr && replica->leader() != BrokerId{};
    if (follows && replica->raft().configuration().joint()) {
        from = raft::ids_of(replica->raft().configuration().outgoing);
    } else if (const Reassignment* const wish = reassignments_.find(partition);
               wish != nullptr && wish->from == from) {
        to = wish->to;
    }
    Reassigning state{from, without(to, from), without(from, to)};
    state.replicas.insert(state.replicas.end(), state.adding.begin(), state.adding.end());
    std::sort(state.replicas.begin(), state.replicas.end());
    return state;
}

Node::Placement Node::placement_of(PartitionId partition, Time now) const {
    Leadership const leadership = leadership_of(partition, now);
    Reassigning const move = reassigning(partition, now);
    return {leadership.leader, leadership.voters, in_sync_replicas(partition, leadership, now),
            move.is_under_way() ? without(move.replicas, move.removing) : std::vector<BrokerId>{}};
}

Result<void> Node::wish_for(Instant now, PartitionId partition, const std::vector<BrokerId>& to) {
    Leadership const leadership = leadership_of(partition, now.monotonic);
    if (leadership.leader == BrokerId{}) {
        return fail(ErrorCode::busy, "node: reassignment without a leader");
    }
    if (is_catching_up(replica(partition), now.monotonic)) {
        return fail(ErrorCode::busy, "node: reassignment while catching up");
    }
    const std::vector<BrokerId>& hosts = topics_.partition(partition).hosts;
    if (to.empty() || !std::includes(hosts.begin(), hosts.end(), to.begin(), to.end())) {
        return fail(ErrorCode::invalid, "node: reassignment");
    }
    // Also for the present voters: this broker's view may be old, or a learner may be left over.
    probes_.reached(Probe::reassignment_asked);
    reassignments_.ask(Reassignment{partition, static_cast<std::uint64_t>(now.wall.nanoseconds()),
                                    leadership.voters, to},
                       now.monotonic + wish_lasts());
    next_reassignment_notice_ = now.monotonic;
    return {};
}

protocol::ReassignedPartitionResult Node::reassign(Instant now, std::string_view topic,
                                                   const protocol::ReassignedPartition& asked,
                                                   ReplicaCount count) {
    protocol::ReassignedPartitionResult result{.index = asked.index};
    auto const refuse = [&](KafkaError error, std::string_view why) {
        result.error = error;
        result.error_message = why;
        return result;
    };
    std::optional<PartitionId> const partition = topics_.find(topic, asked.index);
    if (!partition || is_deleted(*partition) || existing_topic(topic, now.monotonic) == nullptr) {
        return refuse(KafkaError::unknown_topic_or_partition, "there is no such partition");
    }
    if (is_catching_up(replica(*partition), now.monotonic)) {
        return refuse(KafkaError::leader_not_available,
                      "this broker is catching up with the partition: ask another one, or later");
    }
    bool const is_under_way = reassigning(*partition, now.monotonic).is_under_way();
    std::vector<BrokerId> const voters = leadership_of(*partition, now.monotonic).voters;
    std::vector<BrokerId> to = voters;
    if (asked.replicas) {
        auto const replicas = replicas_of(*asked.replicas, topics_.partition(*partition).hosts);
        if (!replicas) {
            return refuse(KafkaError::invalid_replica_assignment,
                          "the replicas must be brokers of this cluster, each at most once");
        }
        if (count == ReplicaCount::stays && replicas->size() != voters.size()) {
            return refuse(KafkaError::invalid_replication_factor,
                          "the request forbids another number of replicas");
        }
        to = *replicas;
    } else if (!is_under_way) {
        return refuse(KafkaError::no_reassignment_in_progress, "there is nothing to cancel");
    } else if (const Reassignment* const known = reassignments_.find(*partition);
               known == nullptr || known->from != voters) {
        return refuse(KafkaError::reassignment_in_progress,
                      "too late to cancel: the new replicas have the log and take over now");
    }
    if (!wish_for(now, *partition, to)) {
        return refuse(KafkaError::leader_not_available,
                      "the partition has no leader, which has to change its replicas");
    }
    return result;
}

void Node::on_alter_reassignments(Instant now, ConnectionId connection,
                                  const protocol::RequestFrame& request) {
    Result<protocol::AlterReassignmentsRequest> const wanted =
        protocol::decode_alter_reassignments_request(request.body, request.header.api_version);
    if (!wanted) {
        drop_connection(connection);
        return;
    }
    protocol::AlterReassignmentsResponse response;
    response.allow_replication_factor_change = wanted->allow_replication_factor_change;
    for (const protocol::ReassignedTopic& topic : wanted->topics) {
        protocol::ReassignedTopicResult& result = response.topics.add();
        result.name = topic.name;
        for (const protocol::ReassignedPartition& partition : topic.partitions) {
            result.partitions.push_back(reassign(now, topic.name, partition,
                                                 wanted->allow_replication_factor_change
                                                     ? ReplicaCount::may_change
                                                     : ReplicaCount::stays));
        }
    }
    answer(connection, request.header, response);
}

void Node::on_list_reassignments(Time now, ConnectionId connection,
                                 const protocol::RequestFrame& request) {
    Result<protocol::ListReassignmentsRequest> const wanted =
        protocol::decode_list_reassignments_request(request.body, request.header.api_version);
    if (!wanted) {
        drop_connection(connection);
        return;
    }
    protocol::ListReassignmentsResponse response;
    auto const is_wanted = [&](const PartitionInfo& info) {
        if (!wanted->topics) {
            return true;
        }
        std::string_view const name = topics_.topic_of(info.id).name;
        return std::any_of(wanted->topics->begin(), wanted->topics->end(), [&](const auto& topic) {
            return topic.name == name && std::find(topic.partitions.begin(), topic.partitions.end(),
                                                   info.index) != topic.partitions.end();
        });
    };
    protocol::OngoingReassignmentsOfTopic* of_topic = nullptr;
    for (const auto& [partition, known] : reassignments_.all()) {
        const PartitionInfo& info = topics_.partition(partition);
        Reassigning const state = reassigning(partition, now);
        if (!state.is_under_way() || !is_wanted(info)) {
            continue;
        }
        std::string_view const name = topics_.topic_of(partition).name;
        if (of_topic == nullptr || of_topic->name != name) {
            of_topic = &response.topics.add();
            of_topic->name = name;
        }
        protocol::OngoingReassignment& ongoing = of_topic->partitions.add();
        ongoing.index = info.index;
        add_all(ongoing.replicas, state.replicas);
        add_all(ongoing.adding, state.adding);
        add_all(ongoing.removing, state.removing);
    }
    answer(connection, request.header, response);
}

// ---------------------------------------------------------------------------------------------
// Between brokers

void Node::send_to_others(const Bytes& datagram) {
    for (std::uint32_t number = 1; number <= topics_.brokers(); ++number) {
        if (BrokerId const broker{number}; broker != config_.identity.node) {
            network_.send(broker, datagram);
        }
    }
}

Duration Node::wish_lasts() const {
    return config_.tuning.raft.election_timeout * wish_counts_for;
}

void Node::on_reassignment_notice(Time now, const DatagramReceived& event) {
    Result<std::vector<Reassignment>> const wishes = decode_reassignments(event.bytes);
    if (!wishes || state_ != NodeState::running) {
        return;
    }
    for (const Reassignment& wish : *wishes) {
        if (wish.partition.value() >= replicas_.size() || is_deleted(wish.partition)) {
            continue;
        }
        const std::vector<BrokerId>& hosts = topics_.partition(wish.partition).hosts;
        if (!std::includes(hosts.begin(), hosts.end(), wish.to.begin(), wish.to.end())) {
            continue;  // its sender was started with more brokers
        }
        switch (reassignments_.hear(wish, now + wish_lasts())) {
            case Reassignments::Heard::news:
                next_reassignment_notice_ = now;
                break;
            case Reassignments::Heard::known:
                break;
            case Reassignments::Heard::outdated:
                // Its sender missed a newer one.
                network_.send(event.from,
                              encode_reassignments(config_.identity.cluster,
                                                   {reassignments_.find(wish.partition), 1}));
                break;
        }
    }
}

void Node::tend_reassignments(Time now) {
    if (reassignments_.empty() || now < next_reassignment_notice_ || state_ != NodeState::running) {
        return;
    }
    next_reassignment_notice_ = now + config_.tuning.raft.election_timeout * notice_every;
    std::vector<Reassignment> repeated;
    auto& wishes = reassignments_.all();
    for (auto at = wishes.begin(); at != wishes.end();) {
        auto& [partition, known] = *at;
        Replica* const led = leading(partition);
        if (now >= known.until) {  // first: after a pause, this broker's view is old
            at = wishes.erase(at);
            if (led != nullptr) {
                (void)pursue_members(now, *led);  // cancels a change that still waits
            }
            continue;
        }
        Leadership const leadership = leadership_of(partition, now);
        if (led != nullptr) {
            known.own = true;  // in case the broker that was asked stops
            known.rebase(leadership.voters);
        }
        bool const is_open = known.wish.to != known.wish.from && leadership.leader != BrokerId{} &&
                             leadership.voters == known.wish.from;
        if (known.own && is_open) {
            known.repeats_until = now + wish_lasts();
        }
        if (known.own && now < known.repeats_until) {
            known.until = now + wish_lasts();
            repeated.push_back(known.wish);
        }
        if (led != nullptr) {
            (void)pursue_members(now, *led);
        }
        ++at;
    }
    if (!repeated.empty()) {
        send_to_others(encode_reassignments(config_.identity.cluster, repeated));
    }
}

}  // namespace broker
