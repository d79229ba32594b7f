// Fetch (key 1, versions 4 to 11): reads whole batches below the high watermark.
//
// Source: Kafka protocol guide, "Fetch API"; KIP-227 (v7 sessions, which this broker declines by
// returning session id 0), KIP-320 (v9 leader epoch), KIP-392 (v11 rack, read replica).
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/ids.h"
#include "broker_core/base/result.h"
#include "broker_core/protocol/wire.h"

#include <cstdint>
#include <optional>
#include <string_view>

namespace broker::protocol {

struct FetchPartition {
    std::int32_t index = 0;
    std::int32_t current_leader_epoch = -1;  // from v9; -1: do not check
    Offset fetch_offset{0};
    Offset log_start_offset{-1};  // from v5; sent by followers, -1 from a consumer
    std::int32_t max_bytes = 0;

    friend bool operator==(const FetchPartition&, const FetchPartition&) = default;
};

using FetchTopic = TopicOf<FetchPartition>;

/// Partitions removed from a fetch session (v7); ignored, as this broker has no sessions.
using ForgottenTopic = TopicOf<std::int32_t>;

struct FetchRequest {
    static constexpr ApiKey api = ApiKey::fetch;

    std::int32_t replica_id = -1;  // -1: a consumer
    std::int32_t max_wait_ms = 0;
    std::int32_t min_bytes = 0;
    std::int32_t max_bytes = INT32_MAX;
    IsolationLevel isolation_level = IsolationLevel::read_uncommitted;
    std::int32_t session_id = 0;      // from v7
    std::int32_t session_epoch = -1;  // from v7; -1: the client does not want a session
    List<FetchTopic> topics{};
    List<ForgottenTopic> forgotten_topics{};  // from v7
    std::string_view rack_id{};               // from v11

    friend bool operator==(const FetchRequest&, const FetchRequest&) = default;
};

struct AbortedTransaction {
    ProducerId producer_id{-1};
    Offset first_offset{-1};

    friend bool operator==(const AbortedTransaction&, const AbortedTransaction&) = default;
};

struct FetchPartitionResponse {
    std::int32_t index = 0;
    KafkaError error = KafkaError::none;
    Offset high_watermark{-1};
    Offset last_stable_offset{-1};  // always equal to the high watermark
    Offset log_start_offset{-1};    // from v5
    std::optional<List<AbortedTransaction>> aborted_transactions{};  // null: none
    std::int32_t preferred_read_replica = -1;                        // from v11
    ByteSpan records{};  // whole batches or empty; a view of the caller's bytes

    friend bool operator==(const FetchPartitionResponse& left,
                           const FetchPartitionResponse& right) {
        return left.index == right.index && left.error == right.error &&
               left.high_watermark == right.high_watermark &&
               left.last_stable_offset == right.last_stable_offset &&
               left.log_start_offset == right.log_start_offset &&
               left.aborted_transactions == right.aborted_transactions &&
               left.preferred_read_replica == right.preferred_read_replica &&
               same_bytes(left.records, right.records);
    }
};

using FetchTopicResponse = TopicOf<FetchPartitionResponse>;

struct FetchResponse {
    static constexpr ApiKey api = ApiKey::fetch;

    std::int32_t throttle_time_ms = 0;
    KafkaError error = KafkaError::none;  // from v7
    std::int32_t session_id = 0;          // from v7; 0: no session
    List<FetchTopicResponse> topics{};

    friend bool operator==(const FetchResponse&, const FetchResponse&) = default;
};

}  // namespace broker::protocol
