// The Kafka error codes that this broker returns, and which of them a client may retry.
#pragma once

#include <cstdint>
#include <string_view>

namespace broker::protocol {

/// Values as on the wire. Source: Kafka protocol guide, "Error Codes".
enum class KafkaError : std::int16_t {
    unknown_server_error = -1,
    none = 0,
    offset_out_of_range = 1,
    corrupt_message = 2,
    unknown_topic_or_partition = 3,
    leader_not_available = 5,
    not_leader_or_follower = 6,
    request_timed_out = 7,
    message_too_large = 10,
    offset_metadata_too_large = 12,
    network_exception = 13,  // never sent: clients report it for a broken connection
    coordinator_load_in_progress = 14,
    coordinator_not_available = 15,
    not_coordinator = 16,
    invalid_topic = 17,
    record_list_too_large = 18,
    not_enough_replicas = 19,
    not_enough_replicas_after_append = 20,
    invalid_required_acks = 21,
    illegal_generation = 22,
    inconsistent_group_protocol = 23,
    invalid_group_id = 24,
    unknown_member_id = 25,
    invalid_session_timeout = 26,
    rebalance_in_progress = 27,
    unsupported_version = 35,
    topic_already_exists = 36,
    invalid_partitions = 37,
    invalid_replication_factor = 38,
    invalid_replica_assignment = 39,
    invalid_request = 42,
    policy_violation = 44,
    out_of_order_sequence_number = 45,
    duplicate_sequence_number = 46,
    invalid_producer_epoch = 47,
    transactional_id_authorization_failed = 53,
    kafka_storage_error = 56,
    unknown_producer_id = 59,
    reassignment_in_progress = 60,
    non_empty_group = 68,
    group_id_not_found = 69,
    topic_deletion_disabled = 73,
    fenced_leader_epoch = 74,
    unknown_leader_epoch = 75,
    offset_not_available = 78,
    member_id_required = 79,
    group_max_size_reached = 81,
    fenced_instance_id = 82,
    no_reassignment_in_progress = 85,
    invalid_record = 87,
};

/// Kafka's name, such as "NOT_LEADER_OR_FOLLOWER"; "UNLISTED" for a code that this broker never
/// sends.
[[nodiscard]] std::string_view name_of(KafkaError error);

/// Whether the simulated client retries the same attempt after this error. 45, 47 and 59 are final
/// here: the reaction to them depends on the kind of producer.
[[nodiscard]] bool retriable(KafkaError error);

}  // namespace broker::protocol
