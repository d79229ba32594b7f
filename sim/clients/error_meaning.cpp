// Meaning of produce errors, code by code.
#include "sim/clients/error_meaning.h"

namespace brokersim {

using broker::protocol::KafkaError;

bool definitely_not_appended(KafkaError error) {
    switch (error) {
        case KafkaError::corrupt_message:
        case KafkaError::unknown_topic_or_partition:
        case KafkaError::message_too_large:
        case KafkaError::record_list_too_large:
        case KafkaError::not_enough_replicas:
        case KafkaError::invalid_required_acks:
        case KafkaError::invalid_topic:
        case KafkaError::unsupported_version:
        case KafkaError::topic_already_exists:
        case KafkaError::invalid_partitions:
        case KafkaError::invalid_replication_factor:
        case KafkaError::invalid_replica_assignment:
        case KafkaError::invalid_request:
        case KafkaError::policy_violation:
        case KafkaError::topic_deletion_disabled:
        case KafkaError::reassignment_in_progress:
        case KafkaError::no_reassignment_in_progress:
        case KafkaError::out_of_order_sequence_number:
        case KafkaError::invalid_producer_epoch:
        case KafkaError::unknown_producer_id:
        case KafkaError::invalid_record:
            return true;
        case KafkaError::unknown_server_error:
        case KafkaError::none:
        case KafkaError::offset_out_of_range:
        case KafkaError::leader_not_available:
        case KafkaError::not_leader_or_follower:
        case KafkaError::request_timed_out:
        case KafkaError::network_exception:
        case KafkaError::coordinator_load_in_progress:
        case KafkaError::not_enough_replicas_after_append:
        case KafkaError::duplicate_sequence_number:
        case KafkaError::kafka_storage_error:
        case KafkaError::fenced_leader_epoch:
        case KafkaError::unknown_leader_epoch:
        case KafkaError::offset_not_available:
        // The remaining codes belong to consumer group requests.
        case KafkaError::offset_metadata_too_large:
        case KafkaError::coordinator_not_available:
        case KafkaError::not_coordinator:
        case KafkaError::illegal_generation:
        case KafkaError::inconsistent_group_protocol:
        case KafkaError::invalid_group_id:
        case KafkaError::unknown_member_id:
        case KafkaError::invalid_session_timeout:
        case KafkaError::rebalance_in_progress:
        case KafkaError::non_empty_group:
        case KafkaError::group_id_not_found:
        case KafkaError::group_max_size_reached:
        case KafkaError::member_id_required:
        case KafkaError::fenced_instance_id:
        case KafkaError::transactional_id_authorization_failed:
            return false;
    }
    return false;
}

}  // namespace brokersim
