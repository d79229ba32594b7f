// Holds batches until their commit, and hands their replies to the log.
#include "broker_core/broker/waiters.h"

#include "broker_core/base/check.h"

#include <algorithm>

namespace broker {

void Waiters::wait_for(LogIndex index, Offset base_offset, Acks acks, const wal::ProducePart& part,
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

void Waiters::answer_committed() {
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

void Waiters::end_unknown() {
    for (const Waiter& waiter : waiters_) {
        output_.unknown.push_back(waiter.part);
    }
    waiters_.clear();
    earliest_deadline_ = Time::never();
}

void Waiters::expire(Time now) {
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
