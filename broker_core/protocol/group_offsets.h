// OffsetCommit (key 8, versions 2 to 7) and OffsetFetch (key 9, versions 1 to 5): the positions up
// to which a group has consumed its partitions.
//
// Source: Kafka protocol guide, "OffsetCommit API", "OffsetFetch API"; KIP-88 (all topics),
// KIP-211 (no retention time from v5 on), KIP-320 (leader epochs), KIP-345 (static members).
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/ids.h"
#include "broker_core/base/result.h"
#include "broker_core/protocol/wire.h"

#include <cstdint>
#include <optional>
#include <string_view>

namespace broker::protocol {

struct CommittedPartition {
    std::int32_t index = 0;
    Offset offset;                   // of the next record to consume
    std::int32_t leader_epoch = -1;  // from v6; of the last consumed record, -1: unknown
    std::optional<std::string_view> metadata{};

    friend bool operator==(const CommittedPartition&, const CommittedPartition&) = default;
};

using CommittedTopic = TopicOf<CommittedPartition>;

struct OffsetCommitRequest {
    static constexpr ApiKey api = ApiKey::offset_commit;

    std::string_view group{};
    std::int32_t generation = -1;  // -1: a consumer that assigns its partitions itself
    std::string_view member{};
    std::int64_t retention_ms = -1;  // up to v4; -1: the broker's
    List<CommittedTopic> topics{};
    std::optional<std::string_view> instance{};  // from v7; group.instance.id

    friend bool operator==(const OffsetCommitRequest&, const OffsetCommitRequest&) = default;
};

struct CommittedPartitionResult {
    std::int32_t index = 0;
    KafkaError error = KafkaError::none;

    friend bool operator==(const CommittedPartitionResult&,
                           const CommittedPartitionResult&) = default;
};

using CommittedTopicResult = TopicOf<CommittedPartitionResult>;

struct OffsetCommitResponse {
    static constexpr ApiKey api = ApiKey::offset_commit;

    std::int32_t throttle_time_ms = 0;  // from v3
    List<CommittedTopicResult> topics{};

    friend bool operator==(const OffsetCommitResponse&, const OffsetCommitResponse&) = default;
};

using PartitionsOfTopic = TopicOf<std::int32_t>;

struct OffsetFetchRequest {
    static constexpr ApiKey api = ApiKey::offset_fetch;

    std::string_view group{};
    std::optional<List<PartitionsOfTopic>> topics{};  // null, from v2: all of the group

    friend bool operator==(const OffsetFetchRequest&, const OffsetFetchRequest&) = default;
};

struct FetchedOffset {
    std::int32_t index = 0;
    Offset offset{-1};               // -1: none is committed
    std::int32_t leader_epoch = -1;  // from v5
    std::optional<std::string_view> metadata{""};
    KafkaError error = KafkaError::none;

    friend bool operator==(const FetchedOffset&, const FetchedOffset&) = default;
};

using FetchedOffsetsOfTopic = TopicOf<FetchedOffset>;

struct OffsetFetchResponse {
    static constexpr ApiKey api = ApiKey::offset_fetch;

    std::int32_t throttle_time_ms = 0;  // from v3
    List<FetchedOffsetsOfTopic> topics{};
    KafkaError error = KafkaError::none;  // from v2

    friend bool operator==(const OffsetFetchResponse&, const OffsetFetchResponse&) = default;
};

}  // namespace broker::protocol
