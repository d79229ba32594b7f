// Admission: a produce request that exceeds a limit waits, and its connection is not read
// meanwhile.
//
// Nothing is dropped, and only that one request is buffered: what the client sends next stays in
// the connection (backpressure, as in TCP). When capacity is free again, waiting requests are
// served in order of arrival. A request that waited for the client's timeout, at most
// broker.request_timeout, was never appended and gets REQUEST_TIMED_OUT. Expired requests must
// leave the queue: otherwise, with retries queued behind them, all capacity would be spent on
// requests whose clients have given up.
//
// Limits: produce bytes in flight on the node (acks=0 included), uncommitted bytes of a partition,
// and batches in a partition's log that are not stored yet. No limit can block a batch of legal
// size forever: while nothing else is in flight, one batch is always admitted. Entries that Raft,
// the hard state or a graceful stop appends are not subject to the limits.
#include "broker_core/broker/node.h"

#include <algorithm>

namespace broker {
namespace {

/// Calls visit(partition, size in bytes) for each batch of a configured partition.
template <class Visit>
void for_each_batch(const protocol::ProduceRequest& produce, const Topics& topics, Visit visit) {
    for (const protocol::ProduceTopic& topic : produce.topics) {
        for (const protocol::ProducePartition& target : topic.partitions) {
            if (std::optional<PartitionId> const partition =
                    topics.find(topic.name, target.index)) {
                visit(*partition, target.records.size());
            }
        }
    }
}

}  // namespace

Demand Node::demand_of(PartitionId partition, std::size_t batch_bytes) const {
    const Replica* const replica = replicas_[partition.value()].get();
    if (replica == nullptr || is_deleted(partition) || !replica->leads() ||
        !replica->raft().accepts_proposals() || replica->ending() || replica->rejects_records() ||
        batch_bytes > config_.tuning.broker.message_max_bytes) {
        return {};
    }
    Demand demand{.bytes = batch_bytes};
    std::uint64_t const uncommitted = replica->raft().uncommitted_bytes();
    if (uncommitted > 0 && uncommitted + batch_bytes > config_.tuning.raft.max_uncommitted_bytes) {
        demand.over_uncommitted = 1;
    } else if (replica->wal().queued() >= config_.tuning.wal.queue_max) {
        demand.over_log_queue = 1;
    }
    return demand;
}

Demand Node::demand_of(const protocol::ProduceRequest& produce) const {
    Demand demand;
    for_each_batch(produce, topics_, [&](PartitionId partition, std::size_t bytes) {
        demand.add(demand_of(partition, bytes));
    });
    return demand;
}

/// Runs in every step, and a request may have thousands of batches. Only those of stepped
/// partitions can have changed.
void Node::update_demand(WaitingProduce& waiting) const {
    auto const update = [&](WaitingBatch& batch) {
        waiting.demand.subtract(batch.demand);
        batch.demand = demand_of(batch.partition, batch.size_bytes);
        waiting.demand.add(batch.demand);
    };
    if (waiting.batches.size() < stepped().size()) {
        std::ranges::for_each(waiting.batches, update);
        return;
    }
    for (PartitionId const partition : stepped()) {
        std::ranges::for_each(
            std::ranges::equal_range(waiting.batches, partition, {}, &WaitingBatch::partition),
            update);
    }
}

std::optional<Node::Shortage> Node::shortage(const Demand& demand, Queue queue) const {
    if (demand.over_uncommitted > 0) {
        return Shortage::uncommitted;
    }
    if (demand.over_log_queue > 0) {
        return Shortage::log_queue;
    }
    std::uint64_t const bytes = demand.bytes;
    if (bytes == 0) {
        return std::nullopt;
    }
    std::uint64_t const in_hand = admitted_bytes_ + bytes;
    if (queue == Queue::others_first ||
        (admitted_bytes_ > 0 && in_hand > config_.tuning.broker.admission_bytes)) {
        return Shortage::admission;
    }
    return admitted_bytes_ > 0 && in_hand > memory_bytes_ ? std::optional{Shortage::memory}
                                                          : std::nullopt;
}

void Node::wait_for_room(Time now, ConnectionId connection, const protocol::ProduceRequest& produce,
                         ByteSpan frame, Shortage shortage) {
    switch (shortage) {
        case Shortage::admission:
            probes_.reached(Probe::admission_waited);
            break;
        case Shortage::memory:
            probes_.reached(Probe::memory_waited);
            break;
        case Shortage::uncommitted:
            probes_.reached(Probe::uncommitted_waited);
            break;
        case Shortage::log_queue:
            probes_.reached(Probe::log_queue_waited);
            break;
    }
    connections_.set_waiting(connection, true);
    // No client waits for the response to acks=0.
    Duration const longest = config_.tuning.broker.request_timeout;
    Duration const patience = produce.acks == 0 ? longest : timeout_of(produce);
    WaitingProduce waiting{connection, Bytes{frame.begin(), frame.end()}, now + patience};
    for_each_batch(produce, topics_, [&](PartitionId partition, std::size_t bytes) {
        waiting.batches.push_back({partition, bytes, demand_of(partition, bytes)});
        waiting.demand.add(waiting.batches.back().demand);
    });
    std::ranges::sort(waiting.batches, {}, &WaitingBatch::partition);
    waiting_.push_back(std::move(waiting));
}

void Node::serve_waiting(Instant now) {
    // The node's byte limit is granted first come, first served. A request that waits for the
    // limits of one partition does not hold up requests to others.
    bool bytes_spoken_for = false;
    for (std::size_t i = 0; i < waiting_.size();) {
        bool const expired = now.monotonic >= waiting_[i].deadline;
        bool const stopping = state_ != NodeState::running;
        update_demand(waiting_[i]);
        std::optional<Shortage> const lacks =
            shortage(waiting_[i].demand, bytes_spoken_for ? Queue::others_first : Queue::free);
        bytes_spoken_for =
            bytes_spoken_for || lacks == Shortage::admission || lacks == Shortage::memory;
        if (!expired && !stopping && lacks) {
            ++i;
            continue;
        }
        WaitingProduce const waiting = std::move(waiting_[i]);
        waiting_.erase(waiting_.begin() + static_cast<std::ptrdiff_t>(i));
        // It was decoded successfully on arrival, so it can be decoded again.
        protocol::RequestFrame const frame = *protocol::decode_request_frame(waiting.frame);
        protocol::ProduceRequest const produce =
            *protocol::decode_produce_request(frame.body, frame.header.api_version);
        std::optional<Outcome> refusal;
        // A client that has given up wants no append, though there may be room now.
        if (!stopping && expired && (lacks || produce.acks != 0)) {
            probes_.reached(Probe::admission_expired);
            refusal = Outcome::no_room;
        }
        produce_request(now, waiting.connection, frame.header, produce, waiting.deadline, refusal);
        connections_.set_waiting(waiting.connection, false);
    }
}

}  // namespace broker
