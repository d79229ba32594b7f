// Classifies the error codes of responses, as a Kafka client must.
#pragma once

#include "broker_core/protocol/error_code.h"

namespace brokersim {

/// Whether an answer with this code proves that the attempt was not appended. All others leave that
/// open: NOT_LEADER_OR_FOLLOWER too, as a leader may lose its leadership with the batch in its log
/// (KAFKA-13574).
[[nodiscard]] bool definitely_not_appended(broker::protocol::KafkaError error);

/// Whether an answer with this code tells a producer that its batch is stored.
[[nodiscard]] constexpr bool is_success(broker::protocol::KafkaError error) {
    using broker::protocol::KafkaError;
    return error == KafkaError::none || error == KafkaError::duplicate_sequence_number;
}

/// Whether this error tells a reader that another broker may lead the partition.
[[nodiscard]] constexpr bool means_stale_leader(broker::protocol::KafkaError error) {
    using broker::protocol::KafkaError;
    return error == KafkaError::not_leader_or_follower ||
           error == KafkaError::unknown_topic_or_partition ||
           error == KafkaError::fenced_leader_epoch || error == KafkaError::unknown_leader_epoch;
}

}  // namespace brokersim
