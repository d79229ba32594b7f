// JoinGroup (key 11, versions 0 to 5), SyncGroup (key 14), Heartbeat (key 12) and LeaveGroup (key
// 13, each versions 0 to 3): how consumers of a group share partitions among themselves.
//
// Source: Kafka protocol guide, "JoinGroup API" and the others; KIP-62 (rebalance timeout),
// KIP-345 (static members), KIP-394 (a new member learns its id before it joins).
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/result.h"
#include "broker_core/protocol/wire.h"

#include <cstdint>
#include <optional>
#include <string_view>

namespace broker::protocol {

/// A way to assign partitions that a member supports, and what it tells the leader for it.
struct GroupProtocol {
    std::string_view name{};
    ByteSpan metadata{};

    friend bool operator==(const GroupProtocol& left, const GroupProtocol& right) {
        return left.name == right.name && same_bytes(left.metadata, right.metadata);
    }
};

/// From this version of JoinGroup on, clients understand MEMBER_ID_REQUIRED.
inline constexpr std::int16_t join_version_with_required_id = 4;

struct JoinGroupRequest {
    static constexpr ApiKey api = ApiKey::join_group;

    std::string_view group{};
    std::int32_t session_timeout_ms = 0;
    std::int32_t rebalance_timeout_ms = -1;      // from v1; -1: the session timeout
    std::string_view member{};                   // empty: a new one
    std::string_view protocol_type{};            // "consumer"
    List<GroupProtocol> protocols{};             // the preferred one first
    std::optional<std::string_view> instance{};  // from v5; group.instance.id

    friend bool operator==(const JoinGroupRequest&, const JoinGroupRequest&) = default;
};

struct JoinedMember {
    std::string_view id{};
    ByteSpan metadata{};
    std::optional<std::string_view> instance{};  // from v5; group.instance.id

    friend bool operator==(const JoinedMember& left, const JoinedMember& right) {
        return left.id == right.id && same_bytes(left.metadata, right.metadata) &&
               left.instance == right.instance;
    }
};

struct JoinGroupResponse {
    static constexpr ApiKey api = ApiKey::join_group;

    std::int32_t throttle_time_ms = 0;  // from v2
    KafkaError error = KafkaError::none;
    std::int32_t generation = -1;
    std::string_view protocol{};
    std::string_view leader{};
    std::string_view member{};
    List<JoinedMember> members{};  // empty for all members but the leader

    friend bool operator==(const JoinGroupResponse&, const JoinGroupResponse&) = default;
};

struct AssignedMember {
    std::string_view id{};
    ByteSpan assignment{};

    friend bool operator==(const AssignedMember& left, const AssignedMember& right) {
        return left.id == right.id && same_bytes(left.assignment, right.assignment);
    }
};

struct SyncGroupRequest {
    static constexpr ApiKey api = ApiKey::sync_group;

    std::string_view group{};
    std::int32_t generation = -1;
    std::string_view member{};
    List<AssignedMember> assignments{};          // only the leader sends them
    std::optional<std::string_view> instance{};  // from v3; group.instance.id

    friend bool operator==(const SyncGroupRequest&, const SyncGroupRequest&) = default;
};

struct SyncGroupResponse {
    static constexpr ApiKey api = ApiKey::sync_group;

    std::int32_t throttle_time_ms = 0;  // from v1
    KafkaError error = KafkaError::none;
    ByteSpan assignment{};

    friend bool operator==(const SyncGroupResponse& left, const SyncGroupResponse& right) {
        return left.throttle_time_ms == right.throttle_time_ms && left.error == right.error &&
               same_bytes(left.assignment, right.assignment);
    }
};

struct HeartbeatRequest {
    static constexpr ApiKey api = ApiKey::heartbeat;

    std::string_view group{};
    std::int32_t generation = -1;
    std::string_view member{};
    std::optional<std::string_view> instance{};  // from v3; group.instance.id

    friend bool operator==(const HeartbeatRequest&, const HeartbeatRequest&) = default;
};

struct HeartbeatResponse {
    static constexpr ApiKey api = ApiKey::heartbeat;

    std::int32_t throttle_time_ms = 0;  // from v1
    KafkaError error = KafkaError::none;

    friend bool operator==(const HeartbeatResponse&, const HeartbeatResponse&) = default;
};

/// From this version of LeaveGroup on, a request lists members, and each gets its own error.
inline constexpr std::int16_t leave_version_with_members = 3;

struct LeavingMember {
    std::string_view id{};  // may be empty if the instance is named
    std::optional<std::string_view> instance{};
    KafkaError error = KafkaError::none;  // only in the response

    friend bool operator==(const LeavingMember&, const LeavingMember&) = default;
};

struct LeaveGroupRequest {
    static constexpr ApiKey api = ApiKey::leave_group;

    std::string_view group{};
    std::string_view member{};      // up to v2
    List<LeavingMember> members{};  // from v3

    friend bool operator==(const LeaveGroupRequest&, const LeaveGroupRequest&) = default;
};

struct LeaveGroupResponse {
    static constexpr ApiKey api = ApiKey::leave_group;

    std::int32_t throttle_time_ms = 0;  // from v1
    KafkaError error = KafkaError::none;
    List<LeavingMember> members{};  // from v3

    friend bool operator==(const LeaveGroupResponse&, const LeaveGroupResponse&) = default;
};

}  // namespace broker::protocol
