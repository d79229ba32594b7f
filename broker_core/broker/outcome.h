// Outcome: the result of one attempt to produce, mapped to its fate and to the error code for the
// client.
//
// One value determines both, so that no response can claim more than the broker knows. Kafka's
// NOT_LEADER_OR_FOLLOWER may mean either fate (KAFKA-13574); an Outcome is unambiguous.
#pragma once

#include "broker_core/broker/fate.h"
#include "broker_core/protocol/error_code.h"

#include <cstdint>

namespace broker {

enum class Outcome : std::uint8_t {
    // In the log, as durable as acks requires. `_earlier`: a duplicate whose offset is no longer
    // known.
    written,
    written_earlier,
    committed,
    committed_earlier,
    // Was in the log, and may have been truncated: this broker cannot tell any more.
    leadership_lost,
    log_failed,
    timed_out,
    // Rejected before the batch reached the log.
    not_leader,  // or stopping
    no_room,     // in a long request, or for the whole time that the request may wait
    unknown_partition,
    invalid_acks,
    transactional,
    too_few_replicas,
    disk_full,
    too_large,
    corrupt,
    invalid_record,
    out_of_order,
    fenced,
    unsupported_version,  // of the produce request
    internal_topic,       // only the broker itself writes to it
};

struct OutcomeMeaning {
    Fate fate;
    protocol::KafkaError code;
};

/// Defined for every outcome.
OutcomeMeaning meaning_of(Outcome outcome);

}  // namespace broker
