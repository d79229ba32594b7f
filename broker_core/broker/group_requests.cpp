// Requests of consumer groups. Each goes to the broker that leads the partition of
// `__consumer_offsets`; any broker tells which one that is.
#include "broker_core/broker/group_service.h"
#include "broker_core/protocol/group_admin.h"
#include "broker_core/protocol/group_membership.h"
#include "broker_core/protocol/group_offsets.h"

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

constexpr std::size_t metadata_max_bytes = 4096;  // Kafka's offset.metadata.max.bytes

Duration milliseconds(std::int32_t count) {
    return Duration{std::int64_t{count} * 1'000'000};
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

void Node::on_find_coordinator(Time now, ConnectionId connection,
                               const protocol::RequestFrame& request) {
    Result<protocol::FindCoordinatorRequest> const find =
        protocol::decode_find_coordinator_request(request.body, request.header.api_version);
    if (!find) {
        drop_connection(connection);
        return;
    }
    protocol::FindCoordinatorResponse response;
    BrokerId const leader = groups_ ? leader_of(groups_->partition, now) : BrokerId{};
    if (find->key_type != protocol::coordinator_of_group) {
        response.error = KafkaError::invalid_request;
        response.error_message = only_groups;
    } else if (!groups_) {
        // Final for every client. One that may be retried would let it wait without a word.
        response.error = KafkaError::invalid_request;
        response.error_message = lacks_topic;
        probes_.reached(Probe::groups_missed);
    } else if (leader == BrokerId{}) {
        response.error = KafkaError::coordinator_not_available;
    } else {
        const Address& address = config_.brokers[leader.value() - 1];
        response.node_id = static_cast<std::int32_t>(leader.value());
        response.host = address.host;
        response.port = address.port;
    }
    answer(connection, request.header, response);
}

KafkaError Node::group_error() const {
    return !groups_ || !groups_->leadership ? KafkaError::not_coordinator
           : !groups_->leadership->loaded   ? KafkaError::coordinator_load_in_progress
                                            : KafkaError::none;
}

groups::Coordinator& Node::coordinator() {
    return groups_->leadership->coordinator;
}

void Node::answer_groups(Time now) {
    groups::Answers answers = std::exchange(coordinator().answers(), {});
    for (const groups::JoinAnswer& join : answers.joins) {
        protocol::JoinGroupResponse response;
        response.error = join.error;
        response.generation = join.generation;
        response.protocol = join.protocol;
        response.leader = join.leader;
        response.member = join.member;
        for (const groups::Protocol& member : join.members) {
            response.members.push_back(protocol::JoinedMember{member.name, member.metadata});
        }
        answer_slot(join.to.connection, join.to.slot, response);
    }
    auto const answer_sync = [this](const groups::SyncAnswer& sync) {
        protocol::SyncGroupResponse response;
        response.error = sync.error;
        response.assignment = sync.assignment;
        answer_slot(sync.to.connection, sync.to.slot, response);
    };
    GroupService::Leadership& led = *groups_->leadership;
    for (groups::SyncAnswer& sync : answers.syncs) {
        if (sync.error == KafkaError::none) {
            led.assignments.push_back({std::move(sync), std::nullopt});
        } else {
            answer_sync(sync);
        }
    }
    const Replica* const replica = leading(groups_->partition);
    for (; replica != nullptr && led.is_assignment_due(*replica); led.assignments.pop_front()) {
        groups::SyncAnswer& held = led.assignments.front().answer;
        // The member may have expired meanwhile, and another one may own its partitions by now.
        held.error = coordinator().heartbeat(now, held.group, held.member, held.generation);
        if (held.error != KafkaError::none) {
            held.assignment.clear();
        }
        answer_sync(held);
    }
}

void Node::on_join_group(Time now, ConnectionId connection, const protocol::RequestFrame& request) {
    Result<protocol::JoinGroupRequest> const join =
        protocol::decode_join_group_request(request.body, request.header.api_version);
    if (!join) {
        drop_connection(connection);
        return;
    }
    if (KafkaError const error = group_error(); error != KafkaError::none) {
        protocol::JoinGroupResponse response;
        response.error = error;
        response.member = join->member;
        answer(connection, request.header, response);
        return;
    }
    groups::JoinRequest wanted;
    wanted.member = join->member;
    wanted.client = request.header.client_id.value_or("member");
    wanted.session_timeout = milliseconds(join->session_timeout_ms);
    wanted.rebalance_timeout = milliseconds(
        join->rebalance_timeout_ms < 0 ? join->session_timeout_ms : join->rebalance_timeout_ms);
    wanted.protocol_type = join->protocol_type;
    for (const protocol::GroupProtocol& each : join->protocols) {
        wanted.protocols.push_back(groups::Protocol{
            std::string{each.name}, Bytes{each.metadata.begin(), each.metadata.end()}});
    }
    coordinator().join(now, join->group, std::move(wanted), open_slot(connection, request.header));
    answer_groups(now);
}

void Node::on_sync_group(Time now, ConnectionId connection, const protocol::RequestFrame& request) {
    Result<protocol::SyncGroupRequest> const sync =
        protocol::decode_sync_group_request(request.body, request.header.api_version);
    if (!sync) {
        drop_connection(connection);
        return;
    }
    if (KafkaError const error = group_error(); error != KafkaError::none) {
        protocol::SyncGroupResponse response;
        response.error = error;
        answer(connection, request.header, response);
        return;
    }
    std::vector<groups::Assignment> assignments;
    for (const protocol::AssignedMember& each : sync->assignments) {
        assignments.push_back(groups::Assignment{
            std::string{each.id}, Bytes{each.assignment.begin(), each.assignment.end()}});
    }
    coordinator().sync(now, sync->group, sync->member, sync->generation, std::move(assignments),
                       open_slot(connection, request.header));
    answer_groups(now);
}

void Node::on_heartbeat(Time now, ConnectionId connection, const protocol::RequestFrame& request) {
    Result<protocol::HeartbeatRequest> const heartbeat =
        protocol::decode_heartbeat_request(request.body, request.header.api_version);
    if (!heartbeat) {
        drop_connection(connection);
        return;
    }
    protocol::HeartbeatResponse response;
    response.error = group_error();
    if (response.error == KafkaError::none) {
        response.error = coordinator().heartbeat(now, heartbeat->group, heartbeat->member,
                                                 heartbeat->generation);
    }
    answer(connection, request.header, response);
}

void Node::on_leave_group(Time now, ConnectionId connection,
                          const protocol::RequestFrame& request) {
    Result<protocol::LeaveGroupRequest> const leave =
        protocol::decode_leave_group_request(request.body, request.header.api_version);
    if (!leave) {
        drop_connection(connection);
        return;
    }
    protocol::LeaveGroupResponse response;
    response.error = group_error();
    if (response.error == KafkaError::none) {
        response.error = coordinator().leave(now, leave->group, leave->member);
        answer_groups(now);
    }
    answer(connection, request.header, response);
}

// ---------------------------------------------------------------------------------------------
// Offsets

void Node::on_offset_commit(Instant now, ConnectionId connection,
                            const protocol::RequestFrame& request) {
    Result<protocol::OffsetCommitRequest> const commit =
        protocol::decode_offset_commit_request(request.body, request.header.api_version);
    if (!commit) {
        drop_connection(connection);
        return;
    }
    KafkaError refusal = group_error();
    if (refusal == KafkaError::none) {
        refusal = coordinator().may_commit(now.monotonic, commit->group, commit->member,
                                           commit->generation);
    }
    Replica* const replica = groups_ ? leading(groups_->partition) : nullptr;
    if (refusal == KafkaError::none && !takes_offsets(*replica)) {
        refusal = KafkaError::coordinator_not_available;
    }
    protocol::OffsetCommitResponse stored;
    std::map<groups::TopicPartition, groups::CommittedOffset> offsets;  // the last one counts
    std::int64_t const now_ms = now.wall.nanoseconds() / 1'000'000;
    for (const protocol::CommittedTopic& topic : commit->topics) {
        protocol::CommittedTopicResult& results = stored.topics.add();
        results.name = topic.name;
        for (const protocol::CommittedPartition& each : topic.partitions) {
            std::string_view const metadata = each.metadata.value_or("");
            protocol::CommittedPartitionResult& result = results.partitions.add();
            result.index = each.index;
            result.error =
                refusal != KafkaError::none             ? refusal
                : !topics_.find(topic.name, each.index) ? KafkaError::unknown_topic_or_partition
                : metadata.size() > metadata_max_bytes  ? KafkaError::offset_metadata_too_large
                                                        : KafkaError::none;
            if (result.error == KafkaError::none) {
                offsets[{std::string{topic.name}, each.index}] = {each.offset, each.leader_epoch,
                                                                  std::string{metadata}, now_ms};
            }
        }
    }
    groups::OffsetBatches batches;
    for (const auto& [of, committed] : offsets) {
        batches.commit(commit->group, of, committed);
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
        answer(connection, request.header, stored);
        return;
    }
    store_offsets(now, open_slot(connection, request.header), batches.take(),
                  frame_of(request.header, stored),
                  frame_of(request.header, with(KafkaError::coordinator_not_available)));
}

bool Node::takes_offsets(const Replica& replica) const {
    std::uint32_t const copies = topics_.topic_of(replica.partition()).min_insync_replicas;
    return replica.raft().accepts_proposals() && !replica.rejects_records() &&
           replica.raft().voters_in_sync() >= copies;
}

void Node::store_offsets(Instant now, const groups::Caller& caller,
                         const std::vector<Bytes>& batches, Bytes stored, Bytes unknown) {
    ++groups_->numbered;
    groups_->commits.emplace(groups_->numbered,
                             GroupService::Commit{caller, std::move(stored), std::move(unknown)});
    wal::ProducePart part;
    part.connection = offset_commits;
    part.slot = groups_->numbered;
    // The last one is committed only after all before it.
    Replica& replica = *leading(groups_->partition);
    for (const Bytes& batch : batches) {
        bool const is_last = &batch == &batches.back();
        append_offsets(now, replica, batch, is_last ? Replica::Acks::all : Replica::Acks::none,
                       is_last ? part : wal::ProducePart{});
    }
}

void Node::on_offset_fetch(Time now, ConnectionId connection,
                           const protocol::RequestFrame& request) {
    if (!protocol::decode_offset_fetch_request(request.body, request.header.api_version)) {
        drop_connection(connection);
        return;
    }
    ParkedRead read;
    read.api = protocol::ApiKey::offset_fetch;
    read.connection = connection;
    read.slot = open_slot(connection, request.header).slot;
    read.version = request.header.api_version;
    read.request.assign(request.body.begin(), request.body.end());
    // A leader that was replaced without noticing would return offsets that others have passed.
    if (group_error() == KafkaError::none &&
        touch(groups_->partition).confirm_leadership(now, reads_ + 1)) {
        ++reads_;
        read.waits_for.insert(reads_);
    }
    if (!read.waits_for.empty() || !serve_offset_fetch(read)) {
        parked_reads_.push_back(std::move(read));
    }
}

bool Node::serve_offset_fetch(const ParkedRead& read) {
    // Kafka handles the requests of a connection one after another, so a client that sends a fetch
    // right behind its commit reads that commit.
    const Replica* const leader = groups_ ? leading(groups_->partition) : nullptr;
    if (leader != nullptr && state_ == NodeState::running &&
        groups_->is_behind({read.connection, read.slot}, leader->raft().commit())) {
        return false;
    }
    protocol::OffsetFetchRequest const fetch =
        *protocol::decode_offset_fetch_request(read.request, read.version);
    protocol::OffsetFetchResponse response;
    response.error = read.lost ? KafkaError::not_coordinator : group_error();
    const groups::OffsetTable::OfGroup* const offsets =
        response.error == KafkaError::none ? coordinator().offsets().find(fetch.group) : nullptr;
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
    answer_slot(read.connection, read.slot, response);
    return true;
}

// ---------------------------------------------------------------------------------------------
// Administration

void Node::on_list_groups(ConnectionId connection, const protocol::RequestFrame& request) {
    if (!protocol::decode_list_groups_request(request.body, request.header.api_version)) {
        drop_connection(connection);
        return;
    }
    // Administrators ask every broker, so one that coordinates no group has none to list.
    protocol::ListGroupsResponse response;
    KafkaError const error = group_error();
    if (error == KafkaError::coordinator_load_in_progress) {
        response.error = error;
    } else if (error == KafkaError::none) {
        for (const auto& [name, group] : coordinator().groups()) {
            response.groups.push_back(protocol::ListedGroup{name, group.protocol_type()});
        }
        for (const auto& [name, offsets] : coordinator().offsets().groups()) {
            if (coordinator().find(name) == nullptr) {
                response.groups.push_back(protocol::ListedGroup{name, "consumer"});
            }
        }
    }
    answer(connection, request.header, response);
}

void Node::on_describe_groups(ConnectionId connection, const protocol::RequestFrame& request) {
    Result<protocol::DescribeGroupsRequest> const describe =
        protocol::decode_describe_groups_request(request.body, request.header.api_version);
    if (!describe) {
        drop_connection(connection);
        return;
    }
    protocol::DescribeGroupsResponse response;
    std::set<std::string_view> answered;  // a request must not multiply the members
    for (std::string_view const name : describe->groups) {
        if (!answered.insert(name).second) {
            continue;
        }
        protocol::DescribedGroup& described = response.groups.add();
        described.group = name;
        described.error = group_error();
        if (described.error != KafkaError::none) {
            continue;
        }
        const groups::Group* const group = coordinator().find(name);
        if (group == nullptr) {
            bool const has_offsets = coordinator().offsets().find(name) != nullptr;
            described.state = has_offsets ? "Empty" : "Dead";
            described.protocol_type = has_offsets ? "consumer" : "";
            continue;
        }
        described.state = name_of(group->state());
        described.protocol_type = group->protocol_type();
        described.protocol = group->protocol();
        for (const groups::Member& member : group->members()) {
            protocol::DescribedMember& each = described.members.add();
            each.id = member.id;
            each.client_id = member.client;
            each.assignment = member.assignment;
            each.metadata = member.metadata_for(group->protocol());
        }
    }
    answer(connection, request.header, response);
}

void Node::on_delete_groups(Instant now, ConnectionId connection,
                            const protocol::RequestFrame& request) {
    Result<protocol::DeleteGroupsRequest> const wanted =
        protocol::decode_delete_groups_request(request.body, request.header.api_version);
    if (!wanted) {
        drop_connection(connection);
        return;
    }
    KafkaError refusal = group_error();
    if (refusal == KafkaError::none && !takes_offsets(*leading(groups_->partition))) {
        refusal = KafkaError::coordinator_not_available;
    }
    protocol::DeleteGroupsResponse deleted;
    protocol::DeleteGroupsResponse unknown;
    std::map<std::string_view, std::set<groups::TopicPartition>> partitions;
    if (refusal == KafkaError::none) {
        partitions =
            groups_->leadership->partitions_of({wanted->groups.begin(), wanted->groups.end()});
    }
    groups::OffsetBatches batches;
    for (std::string_view const name : wanted->groups) {
        protocol::DeletedGroup result{name, refusal};
        if (refusal == KafkaError::none) {
            result.error = coordinator().find(name) != nullptr ? KafkaError::non_empty_group
                           : !partitions.contains(name)        ? KafkaError::group_id_not_found
                                                               : KafkaError::none;
        }
        deleted.groups.push_back(result);
        if (result.error == KafkaError::none) {
            result.error = KafkaError::coordinator_not_available;
            for (const groups::TopicPartition& of : std::exchange(partitions[name], {})) {
                batches.erase(name, of, now.wall.nanoseconds() / 1'000'000);
            }
        }
        unknown.groups.push_back(result);
    }
    if (batches.empty()) {
        answer(connection, request.header, deleted);
        return;
    }
    store_offsets(now, open_slot(connection, request.header), batches.take(),
                  frame_of(request.header, deleted), frame_of(request.header, unknown));
}

}  // namespace broker
