// Waiters: answers each batch of a client once the log meets its acks level.
#pragma once

#include "broker_core/base/fifo.h"
#include "broker_core/broker/records.h"
#include "broker_core/broker/replica_env.h"
#include "broker_core/raft/raft.h"
#include "broker_core/wal/wal.h"

#include <cstdint>

namespace broker {

class Waiters {
public:
    enum class Acks : std::uint8_t { none, leader, all };

    Waiters(const PartitionEnv& env, const raft::Raft& raft, const Records& records, wal::Wal& wal,
            ReplicaOutput& output)
        : env_{env}, raft_{raft}, records_{records}, wal_{wal}, output_{output} {}

    /// The batch is the entry `index`. Only one with acks=all waits here, for its commit; the log
    /// holds the replies to the others.
    void wait_for(LogIndex index, Offset base_offset, Acks acks, const wal::ProducePart& part,
                  Time deadline);
    void answer_committed();
    /// Ends all waiting requests with unknown fate.
    void end_unknown();
    void expire(Time now);

    [[nodiscard]] bool empty() const { return waiters_.empty(); }
    [[nodiscard]] bool has_committed() const {
        return !waiters_.empty() && waiters_.front().index <= raft_.commit();
    }
    [[nodiscard]] Time next_deadline() const { return earliest_deadline_; }

private:
    /// Identified by (index, term), never by index alone.
    struct Waiter {
        wal::ProducePart part;
        LogIndex index;
        Term term;
        Offset base_offset;
        Time deadline;
    };

    const PartitionEnv& env_;
    const raft::Raft& raft_;
    const Records& records_;
    wal::Wal& wal_;
    ReplicaOutput& output_;
    Fifo<Waiter> waiters_;                    // ascending by index
    Time earliest_deadline_ = Time::never();  // no later than any waiter's
};

}  // namespace broker
