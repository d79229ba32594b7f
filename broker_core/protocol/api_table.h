// The offered Kafka APIs and their version ranges, as one table. ApiVersions returns it.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace broker::protocol {

enum class ApiKey : std::int16_t {
    produce = 0,
    fetch = 1,
    list_offsets = 2,
    metadata = 3,
    offset_commit = 8,
    offset_fetch = 9,
    find_coordinator = 10,
    join_group = 11,
    heartbeat = 12,
    leave_group = 13,
    sync_group = 14,
    describe_groups = 15,
    list_groups = 16,
    api_versions = 18,
    create_topics = 19,
    delete_topics = 20,
    init_producer_id = 22,
    describe_configs = 32,
    create_partitions = 37,
    delete_groups = 42,
    alter_partition_reassignments = 45,
    list_partition_reassignments = 46,
};

struct OfferedApi {
    ApiKey key;
    std::int16_t version_min;
    std::int16_t version_max;
    std::string_view name;
};

/// Ordered by key: the APIs that librdkafka 2.0 needs to produce and consume, alone or in groups,
/// and those that its administrators use first. Produce must include version 3 and Fetch version 4,
/// or librdkafka falls back to message formats that this broker does not store. It must include
/// version 0, too, although such requests are refused (produce.h): librdkafka before 2.11.1
/// compresses with gzip and snappy only for brokers that offer it. kafka-python sends Metadata
/// version 0 to every broker before it knows the versions.
inline constexpr std::array offered_apis{
    OfferedApi{ApiKey::produce, 0, 7, "Produce"},
    OfferedApi{ApiKey::fetch, 4, 11, "Fetch"},
    OfferedApi{ApiKey::list_offsets, 1, 4, "ListOffsets"},
    OfferedApi{ApiKey::metadata, 0, 4, "Metadata"},
    OfferedApi{ApiKey::offset_commit, 2, 7, "OffsetCommit"},
    OfferedApi{ApiKey::offset_fetch, 1, 5, "OffsetFetch"},
    OfferedApi{ApiKey::find_coordinator, 0, 2, "FindCoordinator"},
    OfferedApi{ApiKey::join_group, 0, 5, "JoinGroup"},
    OfferedApi{ApiKey::heartbeat, 0, 3, "Heartbeat"},
    OfferedApi{ApiKey::leave_group, 0, 3, "LeaveGroup"},
    OfferedApi{ApiKey::sync_group, 0, 3, "SyncGroup"},
    OfferedApi{ApiKey::describe_groups, 0, 4, "DescribeGroups"},
    OfferedApi{ApiKey::list_groups, 0, 2, "ListGroups"},
    OfferedApi{ApiKey::api_versions, 0, 3, "ApiVersions"},
    OfferedApi{ApiKey::create_topics, 0, 4, "CreateTopics"},
    OfferedApi{ApiKey::delete_topics, 0, 3, "DeleteTopics"},
    OfferedApi{ApiKey::init_producer_id, 0, 1, "InitProducerId"},
    OfferedApi{ApiKey::describe_configs, 0, 2, "DescribeConfigs"},
    OfferedApi{ApiKey::create_partitions, 0, 1, "CreatePartitions"},
    OfferedApi{ApiKey::delete_groups, 0, 1, "DeleteGroups"},
    OfferedApi{ApiKey::alter_partition_reassignments, 0, 1, "AlterPartitionReassignments"},
    OfferedApi{ApiKey::list_partition_reassignments, 0, 0, "ListPartitionReassignments"},
};

/// The row for a key received from a client; nullptr if that API is not offered.
constexpr const OfferedApi* find_api(std::int16_t key) {
    for (const OfferedApi& api : offered_apis) {
        if (static_cast<std::int16_t>(api.key) == key) {
            return &api;
        }
    }
    return nullptr;
}

constexpr bool offers(ApiKey key, std::int16_t version) {
    const OfferedApi* const api = find_api(static_cast<std::int16_t>(key));
    return api != nullptr && version >= api->version_min && version <= api->version_max;
}

/// Flexible versions (KIP-482) have compact lengths, tagged fields and request header v2.
constexpr bool is_flexible(ApiKey key, std::int16_t version) {
    return (key == ApiKey::api_versions && version >= 3) ||
           key == ApiKey::alter_partition_reassignments ||
           key == ApiKey::list_partition_reassignments;
}

/// Whether tagged fields follow the correlation id of a response (header v1). Those to ApiVersions
/// never have them: its client does not know yet which versions the broker speaks (KIP-511).
constexpr bool has_tagged_response(ApiKey key, std::int16_t version) {
    return is_flexible(key, version) && key != ApiKey::api_versions;
}

/// CHECKs that `version` of `key` is offered: encoding any other is a bug of this broker.
void require_offered(ApiKey key, std::int16_t version);

}  // namespace broker::protocol
