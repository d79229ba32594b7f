// Appends the batches of clients, and answers each once the log meets its acks level.
#include "broker_core/base/check.h"
#include "broker_core/broker/replica.h"
#include "broker_core/partition/record_batch.h"

namespace broker {

void Replica::produce(Time now, ByteSpan batch, Acks acks, const wal::ProducePart& part,
                      Time deadline) {
    CHECK(leads());
    Offset const base_offset = offsets_.log_end();
    env_.probes.reached(Probe::offset_reserved);
    Bytes stamped{batch.begin(), batch.end()};
    partition::stamp(stamped, partition::BatchPosition{base_offset, raft_->term()});
    // Else the time before this batch would later be held against its producer.
    CHECK(unmarked_ms(now) < producers_.options().clock_interval_ms());
    raft_->as_leader().propose(raft::Propose{std::move(stamped)});
    LogIndex const index = raft_->log().last_index();
    settle(now);
    wait_for(index, base_offset, acks, part, deadline);
    settle(now);
}

std::int64_t Replica::unmarked_ms(Time now) const {
    CHECK(leads());
    return (now - producer_clock_).nanoseconds() / 1'000'000;
}

void Replica::mark_producer_clock(Time now, ProducerId producer) {
    std::int64_t const elapsed_ms = unmarked_ms(now);
    if (elapsed_ms < producers_.options().clock_interval_ms()) {
        return;
    }
    if (!producers_.knows_others(producer)) {
        // The coming batch is a use of the only producer there is, so no idle time is lost.
        producer_clock_ = now;
        return;
    }
    producer_clock_ = producer_clock_ + Duration{elapsed_ms * 1'000'000};
    env_.probes.reached(Probe::producer_clock_marked);
    raft_->as_leader().propose(raft::Propose{encode_producer_clock(elapsed_ms), true});
    settle(now);
}

void Replica::maybe_count_records(Time now) {
    if (!watermark_known() || !raft_->leadership().accepts_proposals() || deletion_ ||
        !raft_->versions().may_count_records()) {
        return;
    }
    env_.probes.reached(Probe::offsets_changed);
    raft_->as_leader().propose(
        raft::Propose{Bytes{static_cast<std::byte>(raft::ControlKind::count_records)}, true});
    settle(now);
}

void Replica::join(Time now, Offset base_offset, Acks acks, const wal::ProducePart& part,
                   Time deadline) {
    CHECK(leads());
    // An original that is no longer in the log is committed. The log start stands in for its index.
    LogIndex const start = raft_->log().start();
    LogIndex const index = base_offset < Offset{0}                ? raft_->log().last_index()
                           : base_offset < offsets_.end_of(start) ? start
                                                                  : offsets_.index_of(base_offset);
    env_.probes.reached(index <= raft_->commit() ? Probe::duplicate_answered
                                                 : Probe::duplicate_in_flight);
    wait_for(index, base_offset, acks, part, deadline);
    settle(now);
}

void Replica::wait_for(LogIndex index, Offset base_offset, Acks acks, const wal::ProducePart& part,
                       Time deadline) {
    switch (acks) {
        case Acks::none:
        case Acks::leader: {
            // acks=0 gets no response, but its bytes count as in flight until they are written.
            wal::Reply reply;
            reply.part = part;
            reply.base_offset = base_offset;
            bool const synced = acks == Acks::leader && env_.tuning.broker.acks1 == Acks1::synced;
            wal::Level const level = synced ? wal::Level::synced : wal::Level::written;
            wal_.promise(wal::Requirement{index, level}, Sealed<wal::Reply>{std::move(reply)});
            return;
        }
        case Acks::all: {
            Waiter const waiter{part, index, raft_->log().term_at(index), base_offset, deadline};
            auto at = waiters_.end();
            while (at != waiters_.begin() && std::prev(at)->index > index) {
                --at;
            }
            waiters_.insert(at, waiter);
            earliest_waiter_deadline_ = std::min(earliest_waiter_deadline_, deadline);
            answer_committed();
            return;
        }
    }
}

void Replica::answer_committed() {
    // A duplicate of an entry from an earlier term may be counted as stored before the leader's
    // no-op is. Only the commit of an entry of the leader's own term makes it permanent (Raft paper
    // 5.4.2), and commit() implies that.
    // More copies than a majority may be demanded, and may come without a new commit. Should they
    // not come in time, the request ends with unknown fate.
    if (waiters_.empty() || waiters_.front().index > raft_->commit()) {
        return;
    }
    std::uint32_t const copies = env_.topics.topic_of(info_.id).min_insync_replicas;
    while (!waiters_.empty() && waiters_.front().index <= raft_->commit()) {
        if (copies > 1 && raft_->leadership().copies_of(waiters_.front().index) < copies) {
            if (!ending()) {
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
        bool const is_compacted = leads() && waiter.index < raft_->log().start();
        if (!is_compacted && raft_->log().term_at(waiter.index) != waiter.term) {
            // A single message from a new leader may end this leadership, replace the entry, and
            // commit.
            CHECK(!leads());
            output_.unknown.push_back(waiter.part);
            continue;
        }
        wal::Reply reply;
        reply.part = waiter.part;
        reply.base_offset = waiter.base_offset;
        reply.acks_all = true;
        // Other brokers may commit the entry before this one syncs it. The ack still waits for the
        // local sync, unless configured otherwise (Raft thesis 10.2.1).
        LogIndex const own = env_.tuning.raft.commit_before_own_sync ? LogIndex{} : waiter.index;
        wal_.promise(wal::Requirement{own, wal::Level::stored},
                     Sealed<wal::Reply>{std::move(reply)});
    }
}

void Replica::end_waiters_unknown() {
    for (const Waiter& waiter : waiters_) {
        output_.unknown.push_back(waiter.part);
    }
    waiters_.clear();
    earliest_waiter_deadline_ = Time::never();
}

void Replica::expire_waiters(Time now) {
    earliest_waiter_deadline_ = Time::never();
    waiters_.erase_if([&](const Waiter& waiter) {
        if (waiter.deadline > now) {
            earliest_waiter_deadline_ = std::min(earliest_waiter_deadline_, waiter.deadline);
            return false;
        }
        output_.timed_out.push_back(waiter.part);
        return true;
    });
}

}  // namespace broker
