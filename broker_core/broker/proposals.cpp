// Stamps and appends batches, and keeps the clock of the producers.
#include "broker_core/broker/proposals.h"

#include "broker_core/base/check.h"
#include "broker_core/partition/record_batch.h"

namespace broker {

void Proposals::produce(Time now, ByteSpan batch, Acks acks, const wal::ProducePart& part,
                        Time deadline) {
    CHECK(raft_.is_leader());
    Offset const base_offset = records_.offsets().log_end();
    env_.probes.reached(Probe::offset_reserved);
    Bytes stamped{batch.begin(), batch.end()};
    partition::stamp(stamped, partition::BatchPosition{base_offset, raft_.term()});
    // Else the time before this batch would later be held against its producer.
    CHECK(unmarked_ms(now) < records_.producers().options().clock_interval_ms());
    LogIndex const index = raft_.log().last_index().next();
    effects_.propose(now, raft::Propose{std::move(stamped)});
    waiters_.wait_for(index, base_offset, acks, part, deadline);
    effects_.settle(now);
}

std::int64_t Proposals::unmarked_ms(Time now) const {
    CHECK(raft_.is_leader());
    return (now - producer_clock()).nanoseconds() / 1'000'000;
}

void Proposals::mark_producer_clock(Time now, ProducerId producer) {
    std::int64_t const elapsed_ms = unmarked_ms(now);
    if (elapsed_ms < records_.producers().options().clock_interval_ms()) {
        return;
    }
    if (!records_.producers().knows_others(producer)) {
        // The coming batch is a use of the only producer there is, so no idle time is lost.
        marked_until_ = now;
        return;
    }
    marked_until_ = producer_clock() + Duration{elapsed_ms * 1'000'000};
    env_.probes.reached(Probe::producer_clock_marked);
    effects_.propose(now, raft::Propose{encode_producer_clock(elapsed_ms), true});
}

void Proposals::maybe_count_records(Time now) {
    if (!raft_.leadership().has_own_commit() || !raft_.leadership().accepts_proposals() ||
        records_.ending()) {
        return;
    }
    effects_.propose(
        now, raft::Propose{Bytes{static_cast<std::byte>(raft::ControlKind::count_records)}, true});
}

void Proposals::join(Time now, Offset base_offset, Acks acks, const wal::ProducePart& part,
                     Time deadline) {
    CHECK(raft_.is_leader());
    // An original that is no longer in the log is committed. The log start stands in for its index.
    LogIndex const start = raft_.log().start();
    LogIndex const index = base_offset < Offset{0} ? raft_.log().last_index()
                           : base_offset < records_.offsets().end_of(start)
                               ? start
                               : records_.offsets().index_of(base_offset);
    env_.probes.reached(index <= raft_.commit() ? Probe::duplicate_answered
                                                : Probe::duplicate_in_flight);
    waiters_.wait_for(index, base_offset, acks, part, deadline);
    effects_.settle(now);
}

}  // namespace broker
