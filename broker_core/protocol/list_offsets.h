// ListOffsets (key 2, versions 1 to 4): the first and last offset of a log, and offsets by time.
//
// Source: Kafka protocol guide, "ListOffsets API"; KIP-79 (v1), KIP-98 (v2 isolation level),
// KIP-320 (v4 leader epochs).
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/ids.h"
#include "broker_core/base/result.h"
#include "broker_core/protocol/wire.h"

#include <cstdint>
#include <string_view>

namespace broker::protocol {

/// Special timestamps that request one end of the log.
inline constexpr std::int64_t timestamp_latest = -1;    // the high watermark
inline constexpr std::int64_t timestamp_earliest = -2;  // the log start
/// From here to -1, timestamps have special meanings. Later versions define -3 and below (KIP-734).
inline constexpr std::int64_t timestamp_special_min = -10;

constexpr bool is_special_timestamp(std::int64_t timestamp_ms) {
    return timestamp_special_min <= timestamp_ms && timestamp_ms < 0;
}

struct ListOffsetsPartition {
    std::int32_t index = 0;
    std::int64_t timestamp_ms = timestamp_latest;
    std::int32_t current_leader_epoch = -1;  // from v4; -1: not checked

    friend bool operator==(const ListOffsetsPartition&, const ListOffsetsPartition&) = default;
};

using ListOffsetsTopic = TopicOf<ListOffsetsPartition>;

struct ListOffsetsRequest {
    static constexpr ApiKey api = ApiKey::list_offsets;

    std::int32_t replica_id = -1;                                       // -1: a consumer
    IsolationLevel isolation_level = IsolationLevel::read_uncommitted;  // from v2
    List<ListOffsetsTopic> topics{};

    friend bool operator==(const ListOffsetsRequest&, const ListOffsetsRequest&) = default;
};

struct ListOffsetsPartitionResponse {
    std::int32_t index = 0;
    KafkaError error = KafkaError::none;
    std::int64_t timestamp_ms = -1;  // of the record found by time, else -1
    Offset offset{-1};               // -1: no record is that recent, or an error
    std::int32_t leader_epoch = -1;  // from v4: of that record; at the end, of the leader

    friend bool operator==(const ListOffsetsPartitionResponse&,
                           const ListOffsetsPartitionResponse&) = default;
};

using ListOffsetsTopicResponse = TopicOf<ListOffsetsPartitionResponse>;

struct ListOffsetsResponse {
    static constexpr ApiKey api = ApiKey::list_offsets;

    std::int32_t throttle_time_ms = 0;  // from v2
    List<ListOffsetsTopicResponse> topics{};

    friend bool operator==(const ListOffsetsResponse&, const ListOffsetsResponse&) = default;
};

}  // namespace broker::protocol
