// Produce: admission, routing, validation, deduplication, append, and the responses.
//
// The stages of one partition's batch, each with its probe: receive, admit, route, validate,
// deduplicate, assign an offset and append. The last three are one step: no other event runs
// between them. After that the log owns the batch and releases its response.
#pragma once

#include "broker_core/broker/admission.h"
#include "broker_core/broker/connections.h"
#include "broker_core/broker/node_env.h"
#include "broker_core/broker/outcome.h"
#include "broker_core/broker/replica_set.h"
#include "broker_core/protocol/init_producer_id.h"
#include "broker_core/protocol/produce.h"

#include <optional>
#include <utility>
#include <vector>

namespace broker {

class Produce {
public:
    Produce(const NodeEnv& env, ReplicaSet& replicas, Connections& connections,
            Admission& admission)
        : env_{env}, replicas_{replicas}, connections_{connections}, admission_{admission} {}

    void on_init_producer_id(Instant now, const ClientRequest& request,
                             const protocol::InitProducerIdRequest& init);
    void on_produce(Instant now, const ClientRequest& request,
                    const protocol::ProduceRequest& produce);
    /// Appends or refuses the requests that wait for admission no longer.
    void serve_waiting(Instant now);
    /// The connections that those two have closed to report an error of acks=0.
    [[nodiscard]] bool has_closed() const { return !closed_.empty(); }
    [[nodiscard]] std::vector<ConnectionId> take_closed() { return std::exchange(closed_, {}); }

    void acknowledge(const Replica& replica, const wal::Reply& reply);
    void end_part(const wal::ProducePart& part, Outcome outcome, const BatchOffsets& place = {});
    /// The disk has failed: no further acknowledgement leaves, and every open part ends.
    void fail_all();

private:
    /// How long the client waits for the response, at most broker.request_timeout.
    [[nodiscard]] Duration timeout_of(const protocol::ProduceRequest& produce) const;
    /// deadline: of the answer. refusal: if set, rejects every part with this outcome instead of
    /// appending it.
    void produce_request(Instant now, const ClientRequest& request,
                         const protocol::ProduceRequest& produce, Time deadline,
                         std::optional<Outcome> refusal = std::nullopt);
    /// Returns why the batch is rejected; nullopt: it is in the log, and the log will answer.
    std::optional<Outcome> produce_part(Instant now, PartitionId partition, ByteSpan records,
                                        Replica::Acks acks, const wal::ProducePart& part,
                                        Time deadline, partition::DecompressionBudget& budget);
    /// The first readable record of a partition that is led here; -1: not known yet.
    [[nodiscard]] Offset known_log_start(PartitionId partition) const;

    NodeEnv env_;
    ReplicaSet& replicas_;
    Connections& connections_;
    Admission& admission_;
    std::vector<ConnectionId> closed_;
    std::uint32_t producer_ids_ = 0;  // handed out by this incarnation
};

}  // namespace broker
