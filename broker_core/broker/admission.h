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
#pragma once

#include "broker_core/broker/connections.h"
#include "broker_core/broker/node_env.h"
#include "broker_core/broker/replica_set.h"
#include "broker_core/protocol/produce.h"

#include <optional>
#include <vector>

namespace broker {

/// The capacity that batches ask for. A batch that the node would reject asks for none.
struct Demand {
    std::uint64_t bytes = 0;
    // The number of batches that exceed a limit of their partition:
    std::uint32_t over_uncommitted = 0;
    std::uint32_t over_log_queue = 0;

    void add(const Demand& other) {
        bytes += other.bytes;
        over_uncommitted += other.over_uncommitted;
        over_log_queue += other.over_log_queue;
    }
    void subtract(const Demand& other) {
        bytes -= other.bytes;
        over_uncommitted -= other.over_uncommitted;
        over_log_queue -= other.over_log_queue;
    }
};

struct WaitingBatch {
    PartitionId partition;
    std::size_t size_bytes = 0;
    Demand demand;  // after the last step of that partition
};

/// A produce request that exceeded a limit. Its connection is not read meanwhile.
struct WaitingProduce {
    ConnectionId connection;
    Bytes frame;
    Time deadline;
    std::vector<WaitingBatch> batches = {};  // ascending by partition
    Demand demand = {};                      // their sum
};

class Admission {
public:
    Admission(const NodeEnv& env, const ReplicaSet& replicas) : env_{env}, replicas_{replicas} {}

    /// Produce bytes in flight: unanswered, or not written yet.
    [[nodiscard]] std::uint64_t admitted_bytes() const { return admitted_bytes_; }
    void charge(std::uint64_t bytes) { admitted_bytes_ += bytes; }
    void release(std::uint64_t bytes) { admitted_bytes_ -= bytes; }
    /// The machine has set another limit for the admitted bytes.
    void limit_memory(std::uint64_t bytes) { memory_bytes_ = bytes; }

    /// Queues a request that exceeds a limit; returns whether it did. deadline: of the response.
    bool maybe_queue(Time now, const ClientRequest& request,
                     const protocol::ProduceRequest& produce, Time deadline);
    /// The progress of one pass over the queue.
    struct Pass {
        std::size_t next = 0;
        bool is_blocked = false;  // an earlier request waits for the node's limit of bytes
    };
    struct Dequeued {
        WaitingProduce request;
        bool lacks_room = false;  // it has expired, or the node stops
    };
    /// Takes the next request that waits no longer; nullopt ends the pass.
    std::optional<Dequeued> dequeue(Time now, Pass& pass);
    void forget(ConnectionId connection);
    void forget_all() { waiting_.clear(); }
    [[nodiscard]] std::size_t waiting() const { return waiting_.size(); }
    [[nodiscard]] Time next_deadline() const {
        Time deadline = Time::never();
        for (const WaitingProduce& waiting : waiting_) {
            deadline = earlier(deadline, waiting.deadline);
        }
        return deadline;
    }

private:
    enum class Shortage : std::uint8_t { admission, memory, uncommitted, log_queue };
    enum class Queue : std::uint8_t { free, others_first };  // first come, first served
    [[nodiscard]] Demand demand_of(PartitionId partition, std::size_t batch_bytes) const;
    [[nodiscard]] Demand demand_of(const protocol::ProduceRequest& produce) const;
    void update_demand(WaitingProduce& waiting) const;
    /// The limit that makes the request wait; nullopt if no part of it can be appended anyway.
    [[nodiscard]] std::optional<Shortage> shortage(const Demand& demand, Queue queue) const;
    [[nodiscard]] static Probe probe_of(Shortage shortage);

    NodeEnv env_;
    const ReplicaSet& replicas_;
    std::vector<WaitingProduce> waiting_;  // in order of arrival
    std::uint64_t admitted_bytes_ = 0;
    std::uint64_t memory_bytes_ = UINT64_MAX;
};

}  // namespace broker
