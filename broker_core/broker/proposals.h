// Proposals: a leader appends the batches of clients, and the control entries that they need.
#pragma once

#include "broker_core/broker/effects.h"
#include "broker_core/broker/records.h"
#include "broker_core/broker/replica_env.h"
#include "broker_core/broker/waiters.h"
#include "broker_core/raft/raft.h"

#include <cstdint>

namespace broker {

class Proposals {
public:
    using Acks = Waiters::Acks;

    Proposals(const PartitionEnv& env, raft::Raft& raft, const Records& records, Effects& effects,
              Waiters& waiters)
        : env_{env}, raft_{raft}, records_{records}, effects_{effects}, waiters_{waiters} {}

    /// Appends one validated batch, stamped with its offset and epoch (P6 and P7 in one step).
    /// Requires a leader. The response follows the commit; for acks=1 it follows the write to the
    /// log.
    void produce(Time now, ByteSpan batch, Acks acks, const wal::ProducePart& part, Time deadline);
    /// Call before produce() with the producer of the batch; -1: none. If enough time has passed
    /// and another producer may expire because of it, appends an entry that records the elapsed
    /// time for all replicas (producer_state.h). Requires that Raft accepts proposals.
    void mark_producer_clock(Time now, ProducerId producer);
    /// Answers a retry of a batch that is already in the log as the original is answered: at once
    /// if the batch meets the acks level, else when it does. base_offset -1: the offset is no
    /// longer known; the retry then waits for the current end of the log.
    void join(Time now, Offset base_offset, Acks acks, const wal::ProducePart& part, Time deadline);
    /// Sends the proposals of this step to the followers.
    void finish_step(Time now) {
        if (!records_.offsets().counts_records()) {
            maybe_count_records(now);
        }
        if (raft_.leadership().has_unsent_proposals()) {
            raft_.as_leader().send_proposals(now);
            effects_.settle(now);
        }
    }

private:
    /// Lets the offsets count records from now on. Requires that they do not yet: the log is of the
    /// first release, and this term has begun with a forced configuration.
    void maybe_count_records(Time now);
    /// The time up to here is in the log, or does not count because this replica did not lead.
    [[nodiscard]] Time producer_clock() const {
        return std::max(marked_until_, effects_.leadership_changed_at());
    }
    /// The time since producer_clock(), in whole milliseconds.
    [[nodiscard]] std::int64_t unmarked_ms(Time now) const;

    const PartitionEnv& env_;
    raft::Raft& raft_;
    const Records& records_;
    Effects& effects_;
    Waiters& waiters_;
    Time marked_until_;  // by mark_producer_clock()
};

}  // namespace broker
