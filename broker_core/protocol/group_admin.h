// FindCoordinator (key 10, versions 0 to 2), DescribeGroups (key 15, versions 0 to 4), ListGroups
// (key 16, versions 0 to 2) and DeleteGroups (key 42, versions 0 and 1): where a group is served,
// and what administrators ask about groups.
//
// Source: Kafka protocol guide, "FindCoordinator API" and the others; KIP-229 (DeleteGroups).
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/result.h"
#include "broker_core/protocol/wire.h"

#include <cstdint>
#include <optional>
#include <string_view>

namespace broker::protocol {

/// What a client looks for in FindCoordinator.
inline constexpr std::int8_t coordinator_of_group = 0;
inline constexpr std::int8_t coordinator_of_transactions = 1;

struct FindCoordinatorRequest {
    static constexpr ApiKey api = ApiKey::find_coordinator;

    std::string_view key{};                       // the group
    std::int8_t key_type = coordinator_of_group;  // from v1

    friend bool operator==(const FindCoordinatorRequest&, const FindCoordinatorRequest&) = default;
};

struct FindCoordinatorResponse {
    static constexpr ApiKey api = ApiKey::find_coordinator;

    std::int32_t throttle_time_ms = 0;  // from v1
    KafkaError error = KafkaError::none;
    std::optional<std::string_view> error_message{};  // from v1
    std::int32_t node_id = -1;
    std::string_view host{};
    std::int32_t port = -1;

    friend bool operator==(const FindCoordinatorResponse&,
                           const FindCoordinatorResponse&) = default;
};

struct DescribeGroupsRequest {
    static constexpr ApiKey api = ApiKey::describe_groups;

    List<std::string_view> groups{};
    bool include_authorized_operations = false;  // from v3

    friend bool operator==(const DescribeGroupsRequest&, const DescribeGroupsRequest&) = default;
};

struct DescribedMember {
    std::string_view id{};
    std::string_view client_id{};
    std::string_view client_host{};
    ByteSpan metadata{};
    ByteSpan assignment{};
    std::optional<std::string_view> instance{};  // from v4; group.instance.id

    friend bool operator==(const DescribedMember& left, const DescribedMember& right) {
        return left.id == right.id && left.client_id == right.client_id &&
               left.client_host == right.client_host && same_bytes(left.metadata, right.metadata) &&
               same_bytes(left.assignment, right.assignment) && left.instance == right.instance;
    }
};

struct DescribedGroup {
    KafkaError error = KafkaError::none;
    std::string_view group{};
    std::string_view state{};
    std::string_view protocol_type{};
    std::string_view protocol{};
    List<DescribedMember> members{};
    std::int32_t authorized_operations = INT32_MIN;  // from v3; INT32_MIN: not stated

    friend bool operator==(const DescribedGroup&, const DescribedGroup&) = default;
};

struct DescribeGroupsResponse {
    static constexpr ApiKey api = ApiKey::describe_groups;

    std::int32_t throttle_time_ms = 0;  // from v1
    List<DescribedGroup> groups{};

    friend bool operator==(const DescribeGroupsResponse&, const DescribeGroupsResponse&) = default;
};

struct ListGroupsRequest {
    static constexpr ApiKey api = ApiKey::list_groups;

    friend bool operator==(const ListGroupsRequest&, const ListGroupsRequest&) = default;
};

struct ListedGroup {
    std::string_view group{};
    std::string_view protocol_type{};

    friend bool operator==(const ListedGroup&, const ListedGroup&) = default;
};

struct ListGroupsResponse {
    static constexpr ApiKey api = ApiKey::list_groups;

    std::int32_t throttle_time_ms = 0;  // from v1
    KafkaError error = KafkaError::none;
    List<ListedGroup> groups{};

    friend bool operator==(const ListGroupsResponse&, const ListGroupsResponse&) = default;
};

struct DeleteGroupsRequest {
    static constexpr ApiKey api = ApiKey::delete_groups;

    List<std::string_view> groups{};

    friend bool operator==(const DeleteGroupsRequest&, const DeleteGroupsRequest&) = default;
};

struct DeletedGroup {
    std::string_view group{};
    KafkaError error = KafkaError::none;

    friend bool operator==(const DeletedGroup&, const DeletedGroup&) = default;
};

struct DeleteGroupsResponse {
    static constexpr ApiKey api = ApiKey::delete_groups;

    std::int32_t throttle_time_ms = 0;
    List<DeletedGroup> groups{};

    friend bool operator==(const DeleteGroupsResponse&, const DeleteGroupsResponse&) = default;
};

}  // namespace broker::protocol
