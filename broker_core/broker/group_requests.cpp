// Turns the requests of consumer groups into calls of the coordinator and appends to its log.
#include "broker_core/broker/group_requests.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

namespace broker {
namespace {

using protocol::KafkaError;

constexpr std::string_view lacks_topic =
    "consumer groups need the topic __consumer_offsets: start every broker with --topic "
    "__consumer_offsets";
constexpr std::string_view only_groups = "this broker coordinates consumer groups only";
constexpr std::string_view lacks_transactions =
    "this broker has no transactions: remove transactional.id";

/// Administrators repeat ListGroups at the same broker after this error.
const protocol::ListGroupsResponse cannot_list{.error = KafkaError::coordinator_not_available};

constexpr std::size_t metadata_max_bytes = 4096;              // Kafka's offset.metadata.max.bytes
constexpr std::int64_t retention_max_ms = 3'153'600'000'000;  // a century, which a Time can add

Duration milliseconds(std::int64_t count) {
    return Duration{count * 1'000'000};
}

std::string_view name_of(groups::GroupState state) {
    switch (state) {
        case groups::GroupState::empty:
            return "Empty";
        case groups::GroupState::preparing:
            return "PreparingRebalance";
        case groups::GroupState::completing:
            return "CompletingRebalance";
        case groups::GroupState::stable:
            return "Stable";
    }
    return "Unknown";  // no enumerator
}

}  // namespace

KafkaError GroupRequests::error_for_members(std::string_view group) const {
    return group.empty() ? KafkaError::invalid_group_id : log_.error();
}

void GroupRequests::on_find_coordinator(Instant now, const ClientRequest& request,
                                        const protocol::FindCoordinatorRequest& find) {
    protocol::FindCoordinatorResponse response;
    if (find.key_type == protocol::coordinator_of_transactions) {
        // librdkafka repeats the request forever after any error but one of authorization.
        response.error = KafkaError::transactional_id_authorization_failed;
        response.error_message = lacks_transactions;
    } else if (find.key_type != protocol::coordinator_of_group) {
        response.error = KafkaError::invalid_request;
        response.error_message = only_groups;
    } else if (!env_.offsets_partition) {
        // Final for every client. One that may be retried would let it wait without an error
        // message.
        response.error = KafkaError::invalid_request;
        response.error_message = lacks_topic;
        env_.probes.reached(Probe::groups_missed);
    } else if (BrokerId const leader = coordinator_at(now.monotonic); leader == BrokerId{}) {
        response.error = KafkaError::coordinator_not_available;
    } else {
        const Address& address = env_.config.brokers[leader.value() - 1];
        response.node_id = static_cast<std::int32_t>(leader.value());
        response.host = address.host;
        response.port = address.port;
    }
    connections_.respond(request, response);
}

void GroupRequests::on_join_group(Instant now, const ClientRequest& request,
                                  const protocol::JoinGroupRequest& join) {
    if (KafkaError const error = error_for_members(join.group); error != KafkaError::none) {
        protocol::JoinGroupResponse response;
        response.error = error;
        response.member = join.member;
        connections_.respond(request, response);
        return;
    }
    groups::JoinRequest wanted;
    wanted.member = join.member;
    wanted.client = request.header.client_id.value_or("member");
    if (!request.client_host.empty()) {
        wanted.host = "/" + std::string{request.client_host};  // as Java prints an address
    }
    wanted.session_timeout = milliseconds(join.session_timeout_ms);
    wanted.rebalance_timeout = milliseconds(
        join.rebalance_timeout_ms <= 0 ? join.session_timeout_ms : join.rebalance_timeout_ms);
    wanted.can_learn_id_first =
        request.header.api_version >= protocol::join_version_with_required_id;
    wanted.instance = join.instance;
    wanted.protocol_type = join.protocol_type;
    for (const protocol::GroupProtocol& each : join.protocols) {
        wanted.protocols.push_back(groups::Protocol{
            std::string{each.name}, Bytes{each.metadata.begin(), each.metadata.end()}});
    }
    log_.coordinator().join(now.monotonic, join.group, std::move(wanted), open_slot(request));
    log_.send_answers();
}

void GroupRequests::on_sync_group(Instant now, const ClientRequest& request,
                                  const protocol::SyncGroupRequest& sync) {
    if (KafkaError const error = error_for_members(sync.group); error != KafkaError::none) {
        // Clients raise an exception if this answer or a heartbeat's says that the broker loads.
        protocol::SyncGroupResponse response;
        response.error = error == KafkaError::coordinator_load_in_progress
                             ? KafkaError::rebalance_in_progress
                             : error;
        connections_.respond(request, response);
        return;
    }
    std::vector<groups::Assignment> assignments;
    for (const protocol::AssignedMember& each : sync.assignments) {
        assignments.push_back(groups::Assignment{
            std::string{each.id}, Bytes{each.assignment.begin(), each.assignment.end()}});
    }
    log_.coordinator().sync(now.monotonic, sync.group,
                            {sync.member, sync.generation, sync.instance}, std::move(assignments),
                            open_slot(request));
    log_.send_answers();
}

void GroupRequests::on_heartbeat(Instant now, const ClientRequest& request,
                                 const protocol::HeartbeatRequest& heartbeat) {
    protocol::HeartbeatResponse response;
    response.error = error_for_members(heartbeat.group);
    if (response.error == KafkaError::coordinator_load_in_progress) {
        response.error = KafkaError::none;  // the session begins when the log is loaded
    } else if (response.error == KafkaError::none) {
        response.error = log_.coordinator().heartbeat(
            now.monotonic, heartbeat.group,
            {heartbeat.member, heartbeat.generation, heartbeat.instance});
    }
    connections_.respond(request, response);
}

void GroupRequests::on_leave_group(Instant now, const ClientRequest& request,
                                   const protocol::LeaveGroupRequest& leave) {
    protocol::LeaveGroupResponse response;
    response.error = error_for_members(leave.group);
    if (response.error != KafkaError::none) {
        connections_.respond(request, response);
        return;
    }
    groups::Coordinator& coordinator = log_.coordinator();
    if (request.header.api_version < protocol::leave_version_with_members) {
        response.error = coordinator.leave(now.monotonic, leave.group, {leave.member});
    }
    for (protocol::LeavingMember member : leave.members) {
        member.error = coordinator.leave(now.monotonic, leave.group,
                                         {.member = member.id, .instance = member.instance});
        response.members.push_back(member);
    }
    log_.send_answers();
    // The next coordinator must not resume a member that has left.
    protocol::LeaveGroupResponse const unknown{.error = KafkaError::coordinator_not_available};
    if (response.error != KafkaError::none || !coordinator.generations().has_changes()) {
        connections_.respond(request, response);
    } else if (!log_.takes_offsets()) {
        connections_.respond(request, unknown);
    } else {
        log_.store_changes(now, {open_slot(request), frame_of(request.header, response),
                                 frame_of(request.header, unknown)});
    }
}

// ---------------------------------------------------------------------------------------------
// Offsets

void GroupRequests::on_offset_commit(Instant now, const ClientRequest& request,
                                     const protocol::OffsetCommitRequest& commit) {
    KafkaError refusal = log_.error();
    if (refusal == KafkaError::none) {
        refusal = log_.coordinator().may_commit(
            now.monotonic, commit.group, {commit.member, commit.generation, commit.instance});
    }
    if (refusal == KafkaError::none && !log_.takes_offsets()) {
        refusal = KafkaError::coordinator_not_available;
    }
    protocol::OffsetCommitResponse stored;
    std::map<groups::TopicPartition, groups::CommittedOffset> offsets;  // the last one counts
    std::int64_t const now_ms = now.wall.nanoseconds() / 1'000'000;
    for (const protocol::CommittedTopic& topic : commit.topics) {
        protocol::CommittedTopicResult& results = stored.topics.add();
        results.name = topic.name;
        for (const protocol::CommittedPartition& each : topic.partitions) {
            std::string_view const metadata = each.metadata.value_or("");
            protocol::CommittedPartitionResult& result = results.partitions.add();
            result.index = each.index;
            result.error =
                refusal != KafkaError::none                 ? refusal
                : !env_.topics.find(topic.name, each.index) ? KafkaError::unknown_topic_or_partition
                : metadata.size() > metadata_max_bytes      ? KafkaError::offset_metadata_too_large
                                                            : KafkaError::none;
            if (result.error == KafkaError::none) {
                offsets[{std::string{topic.name}, each.index}] = {each.offset, each.leader_epoch,
                                                                  std::string{metadata}, now_ms};
            }
        }
    }
    groups::OffsetBatches batches{env_.tuning.groups};
    for (auto& [of, committed] : offsets) {
        if (commit.retention_ms >= 0) {
            committed.retention = milliseconds(std::min(commit.retention_ms, retention_max_ms));
        }
        log_.coordinator().stamp(now.monotonic, commit.group, committed);
        batches.commit(commit.group, of, committed);
    }
    auto const with = [&](KafkaError error) {
        protocol::OffsetCommitResponse response = stored;
        for (protocol::CommittedTopicResult& topic : response.topics) {
            for (protocol::CommittedPartitionResult& each : topic.partitions) {
                each.error = each.error == KafkaError::none ? error : each.error;
            }
        }
        return response;
    };
    if (batches.empty()) {
        connections_.respond(request, stored);
        return;
    }
    log_.store_offsets(now, batches.take(),
                       {open_slot(request), frame_of(request.header, stored),
                        frame_of(request.header, with(KafkaError::coordinator_not_available))});
}

void GroupRequests::on_offset_fetch(Instant now, const ClientRequest& request,
                                    const protocol::OffsetFetchRequest& /*fetch*/) {
    begin_read(now.monotonic, request, &GroupRequests::answer_offset_fetch);
}

void GroupRequests::answer_offset_fetch(const Read& read, KafkaError error) {
    // After NOT_COORDINATOR librdkafka never asks for these offsets again, and reads nothing. After
    // a closed connection every client looks for the coordinator.
    if (error == KafkaError::not_coordinator) {
        env_.probes.reached(Probe::offset_fetch_hung_up);
        hung_up_.insert(read.caller.connection);
        return;
    }
    protocol::OffsetFetchRequest const fetch =
        *protocol::decode<protocol::OffsetFetchRequest>(read.request, read.version);
    protocol::OffsetFetchResponse response;
    response.error = error;
    const groups::OffsetTable::OfGroup* const offsets =
        response.error == KafkaError::none ? log_.coordinator().offsets().find(fetch.group)
                                           : nullptr;
    auto const add = [&](protocol::FetchedOffsetsOfTopic& topic, std::int32_t index,
                         const groups::CommittedOffset* committed) {
        protocol::FetchedOffset& each = topic.partitions.add();
        each.index = index;
        each.error = response.error;
        if (committed != nullptr) {
            each.offset = committed->offset;
            each.leader_epoch = committed->leader_epoch;
            each.metadata = committed->metadata;
        }
    };
    // A request that repeats a partition must not multiply the metadata of its commit.
    std::set<std::pair<std::string_view, std::int32_t>> answered;
    if (fetch.topics) {
        for (const protocol::PartitionsOfTopic& topic : *fetch.topics) {
            protocol::FetchedOffsetsOfTopic& of_topic = response.topics.add();
            of_topic.name = topic.name;
            for (std::int32_t const index : topic.partitions) {
                auto const find = [&]() -> const groups::CommittedOffset* {
                    auto const at =
                        offsets->find(groups::TopicPartition{std::string{topic.name}, index});
                    return at != offsets->end() ? &at->second : nullptr;
                };
                const groups::CommittedOffset* const committed =
                    offsets != nullptr ? find() : nullptr;
                if (committed == nullptr || answered.emplace(topic.name, index).second) {
                    add(of_topic, index, committed);
                }
            }
        }
    } else if (offsets != nullptr) {
        for (const auto& [of, committed] : *offsets) {
            if (response.topics.empty() ||
                response.topics[response.topics.size() - 1].name != of.topic) {
                response.topics.add().name = of.topic;
            }
            add(response.topics[response.topics.size() - 1], of.partition, &committed);
        }
    }
    connections_.respond(read.caller.connection, read.caller.slot, response);
}

// ---------------------------------------------------------------------------------------------
// Requests that wait

void GroupRequests::begin_read(Time now, const ClientRequest& request, Read::Answer answer) {
    Read read{open_slot(request), Bytes{request.body.begin(), request.body.end()},
              request.header.api_version, answer};
    if (log_.error() != KafkaError::none) {
        (this->*answer)(read, log_.error());
        return;
    }
    // A leader that was replaced without noticing would return a state that others have passed.
    read.proof = replicas_.confirm_leadership(now, *env_.offsets_partition);
    parked_.push_back(std::move(read));
}

bool GroupRequests::serve(const Read& read) {
    // Kafka handles the requests of a connection one after another, so a client that sends a fetch
    // right behind its commit reads that commit.
    if (env_.running() && (read.proof || log_.is_behind(read.caller))) {
        return false;
    }
    (this->*read.answer)(read,
                         read.lost || read.proof ? KafkaError::not_coordinator : log_.error());
    return true;
}

void GroupRequests::serve_parked(Time now) {
    std::erase_if(parked_, [&](const Read& read) { return serve(read); });
    std::erase_if(listings_, [&](const Listing& listing) {
        bool const has_failed =
            now >= listing.until || !env_.running() || coordinator_at(now) != listing.coordinator;
        if (has_failed) {
            connections_.respond(listing.caller.connection, listing.caller.slot, cannot_list);
        }
        return has_failed;
    });
}

void GroupRequests::on_heard_from(BrokerId broker) {
    std::erase_if(listings_, [&](const Listing& listing) {
        if (listing.coordinator == broker) {
            connections_.respond(listing.caller.connection, listing.caller.slot,
                                 protocol::ListGroupsResponse{});
        }
        return listing.coordinator == broker;
    });
}

void GroupRequests::on_proofs(const std::vector<raft::ReadReady>& proofs) {
    for (const raft::ReadReady& proof : proofs) {
        for (Read& read : parked_) {
            if (read.proof == proof.id) {
                read.proof.reset();
                read.lost = proof.lost;
            }
        }
    }
}

void GroupRequests::on_replica_removed(PartitionId partition) {
    if (partition != env_.offsets_partition) {
        return;
    }
    for (Read& read : parked_) {
        read.proof.reset();
        read.lost = true;
    }
}

void GroupRequests::forget(ConnectionId connection) {
    auto const is_its = [=](const auto& each) { return each.caller.connection == connection; };
    hung_up_.erase(connection);
    std::erase_if(parked_, is_its);
    std::erase_if(listings_, is_its);
}

// ---------------------------------------------------------------------------------------------
// Administration

void GroupRequests::on_list_groups(Instant now, const ClientRequest& request,
                                   const protocol::ListGroupsRequest& /*list*/) {
    if (!env_.offsets_partition) {
        connections_.respond(request, protocol::ListGroupsResponse{});
    } else if (log_.error() != KafkaError::not_coordinator) {
        begin_read(now.monotonic, request, &GroupRequests::answer_list_groups);
    } else if (BrokerId const other = coordinator_at(now.monotonic); other != BrokerId{}) {
        // A leader sends at least its notices to every broker.
        Duration const silence = env_.tuning.raft.election_timeout * (notice_every + 1);
        listings_.push_back({open_slot(request), other, now.monotonic + silence});
    } else {
        connections_.respond(request, cannot_list);
    }
}

void GroupRequests::answer_list_groups(const Read& read, KafkaError error) {
    protocol::ListGroupsResponse response;
    response.error = error == KafkaError::not_coordinator ? cannot_list.error : error;
    if (error == KafkaError::none) {
        for (const auto& [name, group] : log_.coordinator().groups()) {
            response.groups.push_back(protocol::ListedGroup{name, group.protocol_type()});
        }
        for (const auto& [name, offsets] : log_.coordinator().offsets().groups()) {
            if (log_.coordinator().find(name) == nullptr) {
                response.groups.push_back(protocol::ListedGroup{name});
            }
        }
    }
    connections_.respond(read.caller.connection, read.caller.slot, response);
}

void GroupRequests::on_describe_groups(Instant now, const ClientRequest& request,
                                       const protocol::DescribeGroupsRequest& /*describe*/) {
    begin_read(now.monotonic, request, &GroupRequests::answer_describe_groups);
}

void GroupRequests::answer_describe_groups(const Read& read, KafkaError error) {
    protocol::DescribeGroupsRequest const describe =
        *protocol::decode<protocol::DescribeGroupsRequest>(read.request, read.version);
    protocol::DescribeGroupsResponse response;
    std::set<std::string_view> answered;  // a request must not multiply the members
    for (std::string_view const name : describe.groups) {
        if (!answered.insert(name).second) {
            continue;
        }
        protocol::DescribedGroup& described = response.groups.add();
        described.group = name;
        described.error = error;
        if (error != KafkaError::none) {
            continue;
        }
        const groups::Group* const group = log_.coordinator().find(name);
        if (group == nullptr) {
            described.state = log_.coordinator().offsets().find(name) != nullptr ? "Empty" : "Dead";
            continue;
        }
        described.state = name_of(group->state());
        described.protocol_type = group->protocol_type();
        described.protocol = group->protocol();
        for (const groups::Member& member : group->members()) {
            protocol::DescribedMember& each = described.members.add();
            each.id = member.id;
            each.instance = member.instance;
            each.client_id = member.client;
            each.client_host = member.host;
            each.assignment = member.assignment;
            each.metadata = groups::metadata_for(member.protocols, group->protocol());
        }
    }
    connections_.respond(read.caller.connection, read.caller.slot, response);
}

void GroupRequests::on_delete_groups(Instant now, const ClientRequest& request,
                                     const protocol::DeleteGroupsRequest& wanted) {
    KafkaError refusal = log_.error();
    if (refusal == KafkaError::none && !log_.takes_offsets()) {
        refusal = KafkaError::coordinator_not_available;
    }
    protocol::DeleteGroupsResponse deleted;
    protocol::DeleteGroupsResponse unknown;
    GroupLog::PartitionsOfGroups partitions;
    if (refusal == KafkaError::none) {
        partitions = log_.partitions_of({wanted.groups.begin(), wanted.groups.end()});
    }
    GroupLog::PartitionsOfGroups deletions;
    for (std::string_view const name : wanted.groups) {
        protocol::DeletedGroup result{name, refusal};
        if (refusal == KafkaError::none) {
            const groups::Group* const group = log_.coordinator().find(name);
            if (group == nullptr && !partitions.contains(name)) {
                result.error = KafkaError::group_id_not_found;
            } else if (group != nullptr && !group->members().empty()) {
                result.error = KafkaError::non_empty_group;
            }
        }
        deleted.groups.push_back(result);
        if (result.error == KafkaError::none) {
            deletions[name].merge(partitions[name]);
        }
        unknown.groups.push_back({name, KafkaError::coordinator_not_available});
    }
    if (refusal != KafkaError::none) {
        connections_.respond(request, deleted);
        return;
    }
    log_.delete_groups(
        now, deletions,
        {open_slot(request), frame_of(request.header, deleted), frame_of(request.header, unknown)});
}

}  // namespace broker
