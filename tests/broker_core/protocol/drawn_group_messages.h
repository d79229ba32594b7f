// Arbitrary messages of consumer groups for property tests, as in drawn_messages.h.
#pragma once

#include "broker_core/protocol/group_admin.h"
#include "broker_core/protocol/group_membership.h"
#include "broker_core/protocol/group_offsets.h"
#include "tests/broker_core/protocol/drawn_messages.h"

namespace broker::test {

inline void draw(FindCoordinatorRequest& message, std::int16_t version) {
    message.key = drawn_name();
    message.key_type = version >= 1 ? drawn<std::int8_t>() : coordinator_of_group;
}

inline void draw(FindCoordinatorResponse& message, std::int16_t version) {
    if (version >= 1) {
        message.throttle_time_ms = drawn<std::int32_t>();
        message.error_message = drawn_nullable_name();
    }
    message.error = drawn_error();
    message.node_id = drawn<std::int32_t>();
    message.host = drawn_name();
    message.port = drawn<std::int32_t>();
}

inline void draw(JoinGroupRequest& message, std::int16_t version) {
    message.group = drawn_name();
    message.session_timeout_ms = drawn<std::int32_t>();
    message.rebalance_timeout_ms = version >= 1 ? drawn<std::int32_t>() : -1;
    message.member = drawn_name();
    message.instance = version >= 5 ? drawn_nullable_name() : std::nullopt;
    message.protocol_type = drawn_name();
    message.protocols = drawn_list<GroupProtocol>([](auto& protocol) {
        protocol.name = drawn_name();
        protocol.metadata = drawn_records();
    });
}

inline void draw(JoinGroupResponse& message, std::int16_t version) {
    message.throttle_time_ms = version >= 2 ? drawn<std::int32_t>() : 0;
    message.error = drawn_error();
    message.generation = drawn<std::int32_t>();
    message.protocol = drawn_name();
    message.leader = drawn_name();
    message.member = drawn_name();
    message.members = drawn_list<JoinedMember>([&](auto& member) {
        member.instance = version >= 5 ? drawn_nullable_name() : std::nullopt;
        member.id = drawn_name();
        member.metadata = drawn_records();
    });
}

inline void draw(SyncGroupRequest& message, std::int16_t version) {
    message.instance = version >= 3 ? drawn_nullable_name() : std::nullopt;
    message.group = drawn_name();
    message.generation = drawn<std::int32_t>();
    message.member = drawn_name();
    message.assignments = drawn_list<AssignedMember>([](auto& member) {
        member.id = drawn_name();
        member.assignment = drawn_records();
    });
}

inline void draw(SyncGroupResponse& message, std::int16_t version) {
    message.throttle_time_ms = version >= 1 ? drawn<std::int32_t>() : 0;
    message.error = drawn_error();
    message.assignment = drawn_records();
}

inline void draw(HeartbeatRequest& message, std::int16_t version) {
    message.instance = version >= 3 ? drawn_nullable_name() : std::nullopt;
    message.group = drawn_name();
    message.generation = drawn<std::int32_t>();
    message.member = drawn_name();
}

inline void draw(HeartbeatResponse& message, std::int16_t version) {
    message.throttle_time_ms = version >= 1 ? drawn<std::int32_t>() : 0;
    message.error = drawn_error();
}

inline void draw(LeaveGroupRequest& message, std::int16_t version) {
    message.group = drawn_name();
    if (version <= 2) {
        message.member = drawn_name();
        return;
    }
    message.members = drawn_list<LeavingMember>(
        [](auto& member) { member = {drawn_name(), drawn_nullable_name()}; });
}

inline void draw(LeaveGroupResponse& message, std::int16_t version) {
    message.throttle_time_ms = version >= 1 ? drawn<std::int32_t>() : 0;
    message.error = drawn_error();
    if (version >= 3) {
        message.members = drawn_list<LeavingMember>(
            [](auto& member) { member = {drawn_name(), drawn_nullable_name(), drawn_error()}; });
    }
}

inline void draw(OffsetCommitRequest& message, std::int16_t version) {
    message.instance = version >= 7 ? drawn_nullable_name() : std::nullopt;
    message.group = drawn_name();
    message.generation = drawn<std::int32_t>();
    message.member = drawn_name();
    message.retention_ms = version <= 4 ? drawn<std::int64_t>() : -1;
    message.topics = drawn_list<CommittedTopic>([&](auto& topic) {
        topic.name = drawn_name();
        topic.partitions = drawn_list<CommittedPartition>([&](auto& partition) {
            partition.index = drawn<std::int32_t>();
            partition.offset = Offset{drawn<std::int64_t>()};
            partition.leader_epoch = version >= 6 ? drawn<std::int32_t>() : -1;
            partition.metadata = drawn_nullable_name();
        });
    });
}

inline void draw(OffsetCommitResponse& message, std::int16_t version) {
    message.throttle_time_ms = version >= 3 ? drawn<std::int32_t>() : 0;
    message.topics = drawn_list<CommittedTopicResult>([](auto& topic) {
        topic.name = drawn_name();
        topic.partitions = drawn_list<CommittedPartitionResult>([](auto& partition) {
            partition.index = drawn<std::int32_t>();
            partition.error = drawn_error();
        });
    });
}

inline void draw(OffsetFetchRequest& message, std::int16_t /*version*/) {
    message.group = drawn_name();
    if (drawn<bool>()) {
        message.topics = drawn_list<PartitionsOfTopic>([](auto& topic) {
            topic.name = drawn_name();
            topic.partitions = drawn_numbers();
        });
    }
}

inline void draw(OffsetFetchResponse& message, std::int16_t version) {
    message.throttle_time_ms = version >= 3 ? drawn<std::int32_t>() : 0;
    message.topics = drawn_list<FetchedOffsetsOfTopic>([&](auto& topic) {
        topic.name = drawn_name();
        topic.partitions = drawn_list<FetchedOffset>([&](auto& partition) {
            partition.index = drawn<std::int32_t>();
            partition.offset = Offset{drawn<std::int64_t>()};
            partition.leader_epoch = version >= 5 ? drawn<std::int32_t>() : -1;
            partition.metadata = drawn_nullable_name();
            partition.error = drawn_error();
        });
    });
    message.error = version >= 2 ? drawn_error() : KafkaError::none;
}

inline void draw(DescribeGroupsRequest& message, std::int16_t version) {
    message.include_authorized_operations = version >= 3 && drawn<bool>();
    message.groups = drawn_list<std::string_view>([](auto& name) { name = drawn_name(); });
}

inline void draw(DescribeGroupsResponse& message, std::int16_t version) {
    message.throttle_time_ms = version >= 1 ? drawn<std::int32_t>() : 0;
    message.groups = drawn_list<DescribedGroup>([&](auto& group) {
        group.authorized_operations = version >= 3 ? drawn<std::int32_t>() : INT32_MIN;
        group.error = drawn_error();
        group.group = drawn_name();
        group.state = drawn_name();
        group.protocol_type = drawn_name();
        group.protocol = drawn_name();
        group.members = drawn_list<DescribedMember>([&](auto& member) {
            member.instance = version >= 4 ? drawn_nullable_name() : std::nullopt;
            member.id = drawn_name();
            member.client_id = drawn_name();
            member.client_host = drawn_name();
            member.metadata = drawn_records();
            member.assignment = drawn_records();
        });
    });
}

inline void draw(ListGroupsRequest& /*message*/, std::int16_t /*version*/) {}

inline void draw(ListGroupsResponse& message, std::int16_t version) {
    message.throttle_time_ms = version >= 1 ? drawn<std::int32_t>() : 0;
    message.error = drawn_error();
    message.groups = drawn_list<ListedGroup>([](auto& group) {
        group.group = drawn_name();
        group.protocol_type = drawn_name();
    });
}

inline void draw(DeleteGroupsRequest& message, std::int16_t /*version*/) {
    message.groups = drawn_list<std::string_view>([](auto& name) { name = drawn_name(); });
}

inline void draw(DeleteGroupsResponse& message, std::int16_t /*version*/) {
    message.throttle_time_ms = drawn<std::int32_t>();
    message.groups = drawn_list<DeletedGroup>([](auto& group) {
        group.group = drawn_name();
        group.error = drawn_error();
    });
}

}  // namespace broker::test
