// Produce (key 0, versions 0 to 7): record batches from a client, and the offsets they were given.
//
// Requests before version 3 carry message formats that this broker does not store. It reads them to
// refuse each of their partitions.
// Source: Kafka protocol guide, "Produce API"; KIP-98 (v3), KIP-110 (v7 allows zstd).
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/ids.h"
#include "broker_core/base/result.h"
#include "broker_core/protocol/wire.h"

#include <cstdint>
#include <optional>
#include <string_view>

namespace broker::protocol {

/// The first version whose records are record batches.
inline constexpr std::int16_t produce_version_of_batches = 3;

struct ProducePartition {
    std::int32_t index = 0;
    ByteSpan records{};  // one batch if the client is correct; a view of the frame

    friend bool operator==(const ProducePartition& left, const ProducePartition& right) {
        return left.index == right.index && same_bytes(left.records, right.records);
    }
};

using ProduceTopic = TopicOf<ProducePartition>;

struct ProduceRequest {
    static constexpr ApiKey api = ApiKey::produce;

    std::optional<std::string_view> transactional_id{};  // from v3; must be null: no transactions
    std::int16_t acks = -1;                              // 0, 1 or -1; other values get error 21
    std::int32_t timeout_ms = 0;
    List<ProduceTopic> topics{};

    friend bool operator==(const ProduceRequest&, const ProduceRequest&) = default;
};

struct ProducePartitionResponse {
    std::int32_t index = 0;
    KafkaError error = KafkaError::none;
    Offset base_offset{-1};                // of the first record; -1 with an error
    std::int64_t log_append_time_ms = -1;  // from v2; -1: the producer's timestamps were kept
    Offset log_start_offset{-1};           // from v5

    friend bool operator==(const ProducePartitionResponse&,
                           const ProducePartitionResponse&) = default;
};

using ProduceTopicResponse = TopicOf<ProducePartitionResponse>;

struct ProduceResponse {
    static constexpr ApiKey api = ApiKey::produce;

    List<ProduceTopicResponse> topics{};
    std::int32_t throttle_time_ms = 0;  // from v1

    friend bool operator==(const ProduceResponse&, const ProduceResponse&) = default;
};

}  // namespace broker::protocol
