// CreateTopics (key 19, versions 0 to 4), DeleteTopics (key 20, versions 0 to 3) and
// CreatePartitions (key 37, versions 0 and 1): what administrators ask of a cluster's topics.
//
// Source: Kafka protocol guide, "CreateTopics API", "DeleteTopics API", "CreatePartitions API";
// KIP-4, KIP-195, KIP-464 (v4 of CreateTopics: -1 for the cluster's default).
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/result.h"
#include "broker_core/protocol/wire.h"

#include <cstdint>
#include <optional>
#include <string_view>

namespace broker::protocol {

/// The brokers for the replicas of one partition.
struct ReplicaAssignment {
    std::int32_t partition_index = 0;  // only in CreateTopics
    List<std::int32_t> broker_ids{};

    friend bool operator==(const ReplicaAssignment&, const ReplicaAssignment&) = default;
};

struct TopicSetting {
    std::string_view name{};
    std::optional<std::string_view> value{};

    friend bool operator==(const TopicSetting&, const TopicSetting&) = default;
};

struct NewTopic {
    std::string_view name{};
    std::int32_t partitions = -1;          // -1: as assigned, or the default
    std::int16_t replication_factor = -1;  // the same
    List<ReplicaAssignment> assignments{};
    List<TopicSetting> settings{};

    friend bool operator==(const NewTopic&, const NewTopic&) = default;
};

struct CreateTopicsRequest {
    static constexpr ApiKey api = ApiKey::create_topics;

    List<NewTopic> topics{};
    std::int32_t timeout_ms = 0;
    bool validate_only = false;  // from v1

    friend bool operator==(const CreateTopicsRequest&, const CreateTopicsRequest&) = default;
};

/// The result for one topic of any of the three requests.
struct TopicResult {
    std::string_view name{};
    KafkaError error = KafkaError::none;
    /// For a person. CreateTopics: from v1; DeleteTopics: none.
    std::optional<std::string_view> error_message{};

    friend bool operator==(const TopicResult&, const TopicResult&) = default;
};

struct CreateTopicsResponse {
    static constexpr ApiKey api = ApiKey::create_topics;

    std::int32_t throttle_time_ms = 0;  // from v2
    List<TopicResult> topics{};

    friend bool operator==(const CreateTopicsResponse&, const CreateTopicsResponse&) = default;
};

struct DeleteTopicsRequest {
    static constexpr ApiKey api = ApiKey::delete_topics;

    List<std::string_view> names{};
    std::int32_t timeout_ms = 0;

    friend bool operator==(const DeleteTopicsRequest&, const DeleteTopicsRequest&) = default;
};

struct DeleteTopicsResponse {
    static constexpr ApiKey api = ApiKey::delete_topics;

    std::int32_t throttle_time_ms = 0;  // from v1
    List<TopicResult> topics{};

    friend bool operator==(const DeleteTopicsResponse&, const DeleteTopicsResponse&) = default;
};

struct MorePartitions {
    std::string_view name{};
    std::int32_t count = 0;  // of all partitions, the existing ones included
    std::optional<List<ReplicaAssignment>> assignments{};  // null: the cluster chooses

    friend bool operator==(const MorePartitions&, const MorePartitions&) = default;
};

struct CreatePartitionsRequest {
    static constexpr ApiKey api = ApiKey::create_partitions;

    List<MorePartitions> topics{};
    std::int32_t timeout_ms = 0;
    bool validate_only = false;

    friend bool operator==(const CreatePartitionsRequest&,
                           const CreatePartitionsRequest&) = default;
};

struct CreatePartitionsResponse {
    static constexpr ApiKey api = ApiKey::create_partitions;

    std::int32_t throttle_time_ms = 0;
    List<TopicResult> topics{};

    friend bool operator==(const CreatePartitionsResponse&,
                           const CreatePartitionsResponse&) = default;
};

}  // namespace broker::protocol
