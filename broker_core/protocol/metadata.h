// Metadata (key 3, versions 0 to 4): the brokers of the cluster and the leader of each partition.
//
// Source: Kafka protocol guide, "Metadata API"; KIP-4 (v1), KIP-78 (v2), KAFKA-5291 (v4: topic
// creation is optional).
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/result.h"
#include "broker_core/protocol/wire.h"

#include <cstdint>
#include <optional>
#include <string_view>

namespace broker::protocol {

struct MetadataRequest {
    static constexpr ApiKey api = ApiKey::metadata;

    /// null: all topics; empty: brokers only, but in v0, which has no null, all topics
    std::optional<List<std::string_view>> topics{};
    bool allow_auto_topic_creation = true;  // from v4; ignored, as clients cannot create topics

    friend bool operator==(const MetadataRequest&, const MetadataRequest&) = default;
};

struct MetadataBroker {
    std::int32_t node_id = 0;
    std::string_view host{};
    std::int32_t port = 0;
    std::optional<std::string_view> rack{};  // from v1

    friend bool operator==(const MetadataBroker&, const MetadataBroker&) = default;
};

struct MetadataPartition {
    KafkaError error = KafkaError::none;
    std::int32_t index = 0;
    std::int32_t leader_id = -1;  // -1: unknown, with error leader_not_available
    List<std::int32_t> replica_nodes{};
    List<std::int32_t> isr_nodes{};  // voters that the leader has heard lately, with a recent log

    friend bool operator==(const MetadataPartition&, const MetadataPartition&) = default;
};

struct MetadataTopic {
    KafkaError error = KafkaError::none;
    std::string_view name{};
    bool is_internal = false;  // from v1
    List<MetadataPartition> partitions{};

    friend bool operator==(const MetadataTopic&, const MetadataTopic&) = default;
};

struct MetadataResponse {
    static constexpr ApiKey api = ApiKey::metadata;

    std::int32_t throttle_time_ms = 0;  // from v3
    List<MetadataBroker> brokers{};
    std::optional<std::string_view> cluster_id{};  // from v2
    std::int32_t controller_id = -1;               // from v1
    List<MetadataTopic> topics{};

    friend bool operator==(const MetadataResponse&, const MetadataResponse&) = default;
};

}  // namespace broker::protocol
