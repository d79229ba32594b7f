// AlterPartitionReassignments (key 45, versions 0 and 1) and ListPartitionReassignments (key 46,
// version 0): which brokers hold a partition, and which changes of that are under way. Every
// version is flexible.
//
// Source: Kafka protocol guide, "AlterPartitionReassignments API", "ListPartitionReassignments
// API"; KIP-455.
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/result.h"
#include "broker_core/protocol/wire.h"

#include <cstdint>
#include <optional>
#include <string_view>

namespace broker::protocol {

struct ReassignedPartition {
    std::int32_t index = 0;
    std::optional<List<std::int32_t>> replicas{};  // null: cancel the reassignment under way

    friend bool operator==(const ReassignedPartition&, const ReassignedPartition&) = default;
};

using ReassignedTopic = TopicOf<ReassignedPartition>;

struct AlterReassignmentsRequest {
    static constexpr ApiKey api = ApiKey::alter_partition_reassignments;

    std::int32_t timeout_ms = 60'000;
    bool allow_replication_factor_change = true;  // from v1
    List<ReassignedTopic> topics{};

    friend bool operator==(const AlterReassignmentsRequest&,
                           const AlterReassignmentsRequest&) = default;
};

struct ReassignedPartitionResult {
    std::int32_t index = 0;
    KafkaError error = KafkaError::none;
    std::optional<std::string_view> error_message{};

    friend bool operator==(const ReassignedPartitionResult&,
                           const ReassignedPartitionResult&) = default;
};

using ReassignedTopicResult = TopicOf<ReassignedPartitionResult>;

struct AlterReassignmentsResponse {
    static constexpr ApiKey api = ApiKey::alter_partition_reassignments;

    std::int32_t throttle_time_ms = 0;
    bool allow_replication_factor_change = true;  // from v1
    KafkaError error = KafkaError::none;
    std::optional<std::string_view> error_message{};
    List<ReassignedTopicResult> topics{};

    friend bool operator==(const AlterReassignmentsResponse&,
                           const AlterReassignmentsResponse&) = default;
};

using ReassignmentsOfTopic = TopicOf<std::int32_t>;

struct ListReassignmentsRequest {
    static constexpr ApiKey api = ApiKey::list_partition_reassignments;

    std::int32_t timeout_ms = 60'000;
    std::optional<List<ReassignmentsOfTopic>> topics{};  // null: all

    friend bool operator==(const ListReassignmentsRequest&,
                           const ListReassignmentsRequest&) = default;
};

struct OngoingReassignment {
    std::int32_t index = 0;
    List<std::int32_t> replicas{};  // the present ones and those that are being added
    List<std::int32_t> adding{};
    List<std::int32_t> removing{};

    friend bool operator==(const OngoingReassignment&, const OngoingReassignment&) = default;
};

using OngoingReassignmentsOfTopic = TopicOf<OngoingReassignment>;

struct ListReassignmentsResponse {
    static constexpr ApiKey api = ApiKey::list_partition_reassignments;

    std::int32_t throttle_time_ms = 0;
    KafkaError error = KafkaError::none;
    std::optional<std::string_view> error_message{};
    List<OngoingReassignmentsOfTopic> topics{};

    friend bool operator==(const ListReassignmentsResponse&,
                           const ListReassignmentsResponse&) = default;
};

}  // namespace broker::protocol
