// Decides which produce requests wait, and for how long.
#include "broker_core/broker/admission.h"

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

Demand Admission::demand_of(PartitionId partition, std::size_t batch_bytes) const {
    const Replica* const replica = replicas_.get(partition);
    if (replica == nullptr || replicas_.is_deleted(partition) || !replica->leads() ||
        !replica->raft().leadership().accepts_proposals() || replica->records().ending() ||
        rejects_records(*replica) || batch_bytes > env_.tuning.broker.message_max_bytes) {
        return {};
    }
    Demand demand{.bytes = batch_bytes};
    std::uint64_t const uncommitted = replica->raft().leadership().uncommitted_bytes();
    if (uncommitted > 0 && uncommitted + batch_bytes > env_.tuning.raft.max_uncommitted_bytes) {
        demand.over_uncommitted = 1;
    } else if (replica->wal().progress().queued() >= env_.tuning.wal.queue_max) {
        demand.over_log_queue = 1;
    }
    return demand;
}

Demand Admission::demand_of(const protocol::ProduceRequest& produce) const {
    Demand demand;
    for_each_batch(produce, env_.topics, [&](PartitionId partition, std::size_t bytes) {
        demand.add(demand_of(partition, bytes));
    });
    return demand;
}

/// Runs in every step, and a request may have thousands of batches. Only those of stepped
/// partitions can have changed.
void Admission::update_demand(WaitingProduce& waiting) const {
    auto const update = [&](WaitingBatch& batch) {
        waiting.demand.subtract(batch.demand);
        batch.demand = demand_of(batch.partition, batch.size_bytes);
        waiting.demand.add(batch.demand);
    };
    if (waiting.batches.size() < replicas_.stepped().list().size()) {
        std::ranges::for_each(waiting.batches, update);
        return;
    }
    for (PartitionId const partition : replicas_.stepped().list()) {
        std::ranges::for_each(
            std::ranges::equal_range(waiting.batches, partition, {}, &WaitingBatch::partition),
            update);
    }
}

std::optional<Admission::Shortage> Admission::shortage(const Demand& demand, Queue queue) const {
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
    std::uint64_t const in_flight = admitted_bytes_ + bytes;
    if (queue == Queue::others_first ||
        (admitted_bytes_ > 0 && in_flight > env_.tuning.broker.admission_bytes)) {
        return Shortage::admission;
    }
    return admitted_bytes_ > 0 && in_flight > memory_bytes_ ? std::optional{Shortage::memory}
                                                            : std::nullopt;
}

Probe Admission::probe_of(Shortage shortage) {
    switch (shortage) {
        case Shortage::admission:
            return Probe::admission_waited;
        case Shortage::memory:
            return Probe::memory_waited;
        case Shortage::uncommitted:
            return Probe::uncommitted_waited;
        case Shortage::log_queue:
            break;
    }
    return Probe::log_queue_waited;
}

bool Admission::maybe_queue(Time now, const ClientRequest& request,
                            const protocol::ProduceRequest& produce, Time deadline) {
    std::optional<Shortage> const lacks =
        shortage(demand_of(produce), waiting_.empty() ? Queue::free : Queue::others_first);
    if (!lacks) {
        return false;
    }
    env_.probes.reached(probe_of(*lacks));
    // No client waits for the response to acks=0.
    WaitingProduce waiting{request.connection, Bytes{request.frame.begin(), request.frame.end()},
                           produce.acks == 0 ? now + env_.tuning.broker.request_timeout : deadline};
    for_each_batch(produce, env_.topics, [&](PartitionId partition, std::size_t bytes) {
        waiting.batches.push_back({partition, bytes, demand_of(partition, bytes)});
        waiting.demand.add(waiting.batches.back().demand);
    });
    std::ranges::sort(waiting.batches, {}, &WaitingBatch::partition);
    waiting_.push_back(std::move(waiting));
    return true;
}

std::optional<Admission::Dequeued> Admission::dequeue(Time now, Pass& pass) {
    // The node's byte limit is granted first come, first served. A request that waits for the
    // limits of one partition does not hold up requests to others.
    for (; pass.next < waiting_.size(); ++pass.next) {
        WaitingProduce& waiting = waiting_[pass.next];
        update_demand(waiting);
        std::optional<Shortage> const lacks =
            shortage(waiting.demand, pass.is_blocked ? Queue::others_first : Queue::free);
        pass.is_blocked =
            pass.is_blocked || lacks == Shortage::admission || lacks == Shortage::memory;
        if (!lacks || now >= waiting.deadline || !env_.running()) {
            Dequeued taken{std::move(waiting), lacks.has_value()};
            waiting_.erase(waiting_.begin() + static_cast<std::ptrdiff_t>(pass.next));
            return taken;
        }
    }
    return std::nullopt;
}

void Admission::forget(ConnectionId connection) {
    std::erase_if(waiting_,
                  [=](const WaitingProduce& each) { return each.connection == connection; });
}

}  // namespace broker
