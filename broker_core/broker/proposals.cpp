// A leader appends the batches of clients, and the control entries that they need.
#include "broker_core/base/check.h"
#include "broker_core/broker/serving.h"
#include "broker_core/partition/record_batch.h"

#include <algorithm>

namespace broker {

void Serving::produce(Time now, ByteSpan batch, Acks acks, const wal::ProducePart& part,
                      Time deadline) {
    CHECK(raft_.is_leader());
    Offset const base_offset = records_.offsets().log_end();
    env_.probes.reached(Probe::offset_reserved);
    Bytes stamped{batch.begin(), batch.end()};
    partition::stamp(stamped, partition::BatchPosition{base_offset, raft_.term()});
    // Else the time before this batch would later be held against its producer.
    CHECK(unmarked_ms(now) < records_.producers().options().clock_interval_ms());
    LogIndex const index = raft_.log().last_index().next();
    propose(now, raft::Propose{std::move(stamped)});
    wait_for(index, base_offset, acks, part, deadline);
    settle(now);
}

std::int64_t Serving::unmarked_ms(Time now) const {
    CHECK(raft_.is_leader());
    return (now - producer_clock()).nanoseconds() / 1'000'000;
}

void Serving::mark_producer_clock(Time now, ProducerId producer) {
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
    propose(now, raft::Propose{encode_producer_clock(elapsed_ms), true});
}

void Serving::maybe_count_records(Time now) {
    if (!raft_.leadership().has_own_commit() || !raft_.leadership().accepts_proposals() ||
        records_.ending()) {
        return;
    }
    propose(now,
            raft::Propose{Bytes{static_cast<std::byte>(raft::ControlKind::count_records)}, true});
}

void Serving::join(Time now, Offset base_offset, Acks acks, const wal::ProducePart& part,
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
    wait_for(index, base_offset, acks, part, deadline);
    settle(now);
}

// -------------------------------------------------------------------------------------------------
// Answers each batch of a client once the log meets its acks level.

void Serving::wait_for(LogIndex index, Offset base_offset, Acks acks, const wal::ProducePart& part,
                       Time deadline) {
    switch (acks) {
        case Acks::none:
        case Acks::leader: {
            // acks=0 gets no response, but its bytes count as in flight until they are written.
            wal::Reply reply;
            reply.part = part;
            reply.base_offset = base_offset;
            wal_.promise(wal::Requirement{index, wal::Level::written},
                         Sealed<wal::Reply>{std::move(reply)});
            return;
        }
        case Acks::all: {
            Waiter const waiter{part, index, raft_.log().term_at(index), base_offset, deadline};
            auto at = waiters_.end();
            while (at != waiters_.begin() && std::prev(at)->index > index) {
                --at;
            }
            waiters_.insert(at, waiter);
            earliest_deadline_ = std::min(earliest_deadline_, deadline);
            answer_committed();
            return;
        }
    }
}

void Serving::answer_committed() {
    // A duplicate of an entry from an earlier term may be counted as stored before the leader's
    // no-op is. Only the commit of an entry of the leader's own term makes it permanent (Raft paper
    // 5.4.2), and commit() implies that.
    // More copies than a majority may be demanded, and may come without a new commit. Should they
    // not come in time, the request ends with unknown fate.
    if (!has_committed()) {
        return;
    }
    std::uint32_t const copies = env_.topic().min_insync_replicas;
    while (has_committed()) {
        if (copies > 1 && raft_.leadership().copies_of(waiters_.front().index) < copies) {
            if (!records_.ending()) {
                return;
            }
            // A partition that is deleted gets no further copies.
            output_.unknown.push_back(waiters_.front().part);
            waiters_.pop_front();
            continue;
        }
        Waiter const waiter = waiters_.front();
        waiters_.pop_front();
        // Where more copies than a majority are demanded, the leader may have compacted the entry
        // by now. The snapshot of another leader says nothing about which entries it covers.
        bool const is_compacted = raft_.is_leader() && waiter.index < raft_.log().start();
        if (!is_compacted && raft_.log().term_at(waiter.index) != waiter.term) {
            // A single message from a new leader may end this leadership, replace the entry, and
            // commit.
            CHECK(!raft_.is_leader());
            output_.unknown.push_back(waiter.part);
            continue;
        }
        wal::Reply reply;
        reply.part = waiter.part;
        reply.base_offset = waiter.base_offset;
        reply.acks_all = true;
        // A successor may commit the entry before this broker has stored it.
        wal_.promise(wal::Requirement{waiter.index, wal::Level::stored},
                     Sealed<wal::Reply>{std::move(reply)});
    }
}

void Serving::end_unknown() {
    for (const Waiter& waiter : waiters_) {
        output_.unknown.push_back(waiter.part);
    }
    waiters_.clear();
    earliest_deadline_ = Time::never();
}

void Serving::expire_waiters(Time now) {
    earliest_deadline_ = Time::never();
    waiters_.erase_if([&](const Waiter& waiter) {
        if (waiter.deadline > now) {
            earliest_deadline_ = std::min(earliest_deadline_, waiter.deadline);
            return false;
        }
        output_.timed_out.push_back(waiter.part);
        return true;
    });
}

}  // namespace broker
