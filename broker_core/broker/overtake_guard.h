// OvertakeGuard: keeps a batch of an unknown producer from overtaking an earlier one.
//
// An unknown producer that begins behind sequence 0 was forgotten, or its earlier batch was refused
// or went to another broker. In the second case an append loses that batch: it stays out of order
// forever (KAFKA-15591), and librdkafka reports it as delivered once a later sequence is
// acknowledged. The guard has two defences.
//
// Retry demand. Only the client knows which case it is, and its retry tells: a client retries its
// oldest unacknowledged batch first, and none while an earlier one is in flight to another broker.
// So the leader refuses the batch once. If the batch returns on the same connection, and no earlier
// one came in between, it is the oldest. A refusal harms kafkajs: it renumbers the batches of all
// partitions of the request, also the stored ones, and so loses and duplicates messages. Demands
// therefore apply only to clients that send ApiVersions 3 or later, which kafkajs does not.
//
// Refusal memory, for other clients and for brokers that accept any first sequence. The broker
// remembers the earliest batch of each connection and partition that it refused with a retriable
// error, and refuses later ones of an unknown producer.
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/ids.h"
#include "broker_core/base/probes.h"
#include "broker_core/base/time.h"
#include "broker_core/base/tuning.h"
#include "broker_core/broker/outcome.h"
#include "broker_core/partition/producer_state.h"

#include <cstdint>
#include <map>
#include <set>
#include <utility>

namespace broker {

class OvertakeGuard {
public:
    /// The batches of one connection for one partition, which arrive in the order of sending.
    using Stream = std::pair<ConnectionId, PartitionId>;

    OvertakeGuard(const BrokerTuning& tuning, Probes& probes) : tuning_{tuning}, probes_{probes} {}

    void on_api_versions(ConnectionId connection, std::int16_t version);
    /// The verdict of `producers`, given the earlier refusals of the stream. maybe_forgotten: the
    /// caller must refuse the batch with Outcome::retry_demanded.
    [[nodiscard]] partition::ProducerCheck check(Time now, Stream stream, Term term,
                                                 const partition::ProducerState& producers,
                                                 const partition::ProducedRange& range);
    /// The broker has refused these records, which need not be a valid batch.
    void on_refused(Time now, Stream stream, ByteSpan records, Outcome outcome);
    void forget(ConnectionId connection);

private:
    /// Holds for one term, in which the leader truncates nothing.
    struct Demand {
        partition::ProducedRange range;
        Term term;
    };
    /// Holds for less than producer_expiry. After that time another leader may have stored the
    /// batch, and the partition may have forgotten its producer.
    struct Refusal {
        partition::ProducedRange range;
        Time until;
    };

    /// Whether the batch is the demanded retry. If not, the oldest batch so far is demanded.
    [[nodiscard]] bool admit_retry(Stream stream, Term term, const partition::ProducedRange& range);
    void cancel_demands(Stream first, Stream last);
    /// Whether an earlier batch of the same producer and epoch was refused.
    [[nodiscard]] bool follows_refusal(Time now, Stream stream,
                                       const partition::ProducedRange& range) const;

    const BrokerTuning& tuning_;
    Probes& probes_;
    std::set<ConnectionId> safe_retriers_;  // demands apply to these
    std::map<std::pair<Stream, ProducerId>, Demand> demands_;
    std::map<Stream, Refusal> refusals_;
};

}  // namespace broker
