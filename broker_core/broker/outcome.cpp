// The table of outcomes. The switch has no default, so that a new outcome must be given a meaning.
#include "broker_core/broker/outcome.h"

namespace broker {

using protocol::KafkaError;

OutcomeMeaning meaning_of(Outcome outcome) {
    switch (outcome) {
        case Outcome::written:
            return {Fate::appended, KafkaError::none};
        case Outcome::written_earlier:
            return {Fate::appended, KafkaError::duplicate_sequence_number};
        case Outcome::committed:
            return {Fate::committed, KafkaError::none};
        case Outcome::committed_earlier:
            return {Fate::committed, KafkaError::duplicate_sequence_number};
        case Outcome::leadership_lost:
            return {Fate::unknown, KafkaError::not_leader_or_follower};
        case Outcome::timed_out:
            return {Fate::unknown, KafkaError::request_timed_out};
        case Outcome::not_leader:
            return {Fate::not_appended, KafkaError::not_leader_or_follower};
        case Outcome::no_room:
            return {Fate::not_appended, KafkaError::request_timed_out};
        case Outcome::unknown_partition:
            return {Fate::not_appended, KafkaError::unknown_topic_or_partition};
        case Outcome::invalid_acks:
            return {Fate::not_appended, KafkaError::invalid_required_acks};
        case Outcome::transactional:
            return {Fate::not_appended, KafkaError::invalid_request};
        case Outcome::too_few_replicas:
            return {Fate::not_appended, KafkaError::not_enough_replicas};
        case Outcome::disk_full:
            return {Fate::not_appended, KafkaError::kafka_storage_error};
        case Outcome::log_failed:
            return {Fate::unknown, KafkaError::kafka_storage_error};
        case Outcome::too_large:
            return {Fate::not_appended, KafkaError::message_too_large};
        case Outcome::corrupt:
            return {Fate::not_appended, KafkaError::corrupt_message};
        case Outcome::invalid_record:
            return {Fate::not_appended, KafkaError::invalid_record};
        case Outcome::out_of_order:
            return {Fate::not_appended, KafkaError::out_of_order_sequence_number};
        case Outcome::fenced:
            return {Fate::not_appended, KafkaError::invalid_producer_epoch};
        case Outcome::unsupported_version:
            return {Fate::not_appended, KafkaError::unsupported_version};
        case Outcome::internal_topic:
            return {Fate::not_appended, KafkaError::invalid_topic};
    }
    return {Fate::unknown, KafkaError::unknown_server_error};  // no enumerator
}

}  // namespace broker
