// BacklogCounters: counts the batches that a broker has in flight, and the deleted entries that it
// keeps, for the budgets of L8.
#pragma once

#include "sim/clients/user_partitions.h"
#include "sim/oracle/invariants/checker.h"

namespace brokersim {

class BacklogCounters : Checker {
public:
    using Checker::Checker;

    void on(const StepEnded& e) {
        if (const auto* const request = std::get_if<broker::RequestReceived>(&e.cause)) {
            largest_request_ = std::max<std::uint64_t>(largest_request_, request->frame.size());
            std::uint64_t const bytes = e.broker.admitted_bytes();
            brokersim::charge(violations_, tuning_, budgets::admitted_bytes,
                              {bytes > largest_request_ ? bytes : 0, e.node});
        }
    }

    /// Counts up to the first batch of the step, because those of one request are admitted
    /// together. The leader's own counts spare the walk over a window that is not full.
    void on(const LeaderAppended& e) {
        const auto& progress = e.replica.wal().progress();
        if ((e.raft().leadership().uncommitted_bytes() <= tuning_.raft.max_uncommitted_bytes &&
             progress.queued() <= tuning_.wal.queue_max) ||
            is_internal(topics_.topic_of(e.model.id)) ||
            batches_behind(e, e.fact.index.previous()).first == 0) {
            return;
        }
        auto const [batches, bytes] = batches_behind(e, e.raft().commit());
        charge(budgets::uncommitted_bytes, batches > 1 ? bytes : 0, e);
        charge(budgets::unstored_batches, batches_behind(e, progress.stored()).first, e);
    }

    /// Measures a backlog each time it has doubled, which is constant work for each entry. A legal
    /// loss may have taken the entries that moved the start.
    void on(const LogStartMoved& e) {
        const broker::raft::Log& log = e.raft().log();
        std::uint64_t const entries = e.model.has_lost_entries() ? 0 : replaceable(e);
        Backlog& backlog = backlogs_[e];
        if (backlog.snapshot != log.start() || entries < backlog.entries) {
            backlog = Backlog{log.start()};
        }
        if (entries < tuning_.raft.snapshot_threshold || entries <= 2 * backlog.entries) {
            return;
        }
        backlog.entries = entries;
        if (e.log().bytes_between(e.log()[log.start()].end_offset, log.start() + entries) >=
            2 * log.snapshot_bytes().size()) {  // a snapshot need not cost more than it frees
            charge(budgets::backlog_doublings, ++backlog.doublings, e);
        }
    }

    /// In an idle partition no further deleted entries accumulate, so the broker must compact
    /// without them.
    void on(const ReplicaStepped& e) {
        Tail& tail = tails_[e];
        if (!keeps_only_deleted_records(e)) {
            tail = {};
        } else if (tail.last != e.log().last_index()) {
            tail = {e.log().last_index(), e.now};
        } else {
            charge(budgets::deleted_tail_ms, budgets::milliseconds(e.now - tail.since), e);
        }
    }

    void on(const ProcessEnded& e) { tails_.reset(e.node); }

private:
    struct Backlog {
        LogIndex snapshot;
        std::uint64_t entries = 0;  // at the last measurement
        std::uint64_t doublings = 0;
    };
    struct Tail {
        LogIndex last;
        Time since;
    };

    /// The number and the bytes of those of the leader's term.
    static std::pair<std::uint64_t, std::uint64_t> batches_behind(const LeaderAppended& e,
                                                                  LogIndex index) {
        std::uint64_t batches = 0;
        std::uint64_t bytes = 0;
        for (bool is_done = false; !is_done && ++index <= e.fact.last;) {
            if (const EntryInfo& entry = e.log()[index];
                !entry.control && entry.term == e.fact.term) {
                ++batches;
                bytes += entry.batch_bytes;
                is_done = index >= e.fact.index;
            }
        }
        return {batches, bytes};
    }

    /// How many entries a snapshot could replace now. A leader may keep some for a follower that
    /// answers it, and not for a dead one.
    [[nodiscard]] std::uint64_t replaceable(const AtReplica& e) const {
        if (e.replica.records().ending() || e.replica.wal().compacting()) {
            return 0;
        }
        // The entry with the last deleted record may hold later ones, too.
        LogIndex const needed = e.log().index_of(e.log()[e.raft().anchor()].log_start - 1);
        LogIndex last =
            std::min({needed - std::min<std::uint64_t>(needed.value(), tuning_.raft.trailing + 1),
                      e.raft().stable(), e.replica.wal().progress().flushed()});
        if (e.raft().is_leader()) {
            for (const broker::raft::Peer& peer : e.leader().peers()) {
                last = peer.contact.heard_lately() ? std::min(last, peer.progress.match()) : last;
            }
        }
        return last - std::min(last, e.raft().log().start());
    }

    /// A snapshot replaces only durable, committed entries that no follower is about to need.
    static bool keeps_only_deleted_records(const AtReplica& e) {
        const EntryInfo& last = e.log().last();
        return last.log_start >= last.end_offset && e.replica.serving() && !e.replica.deleted() &&
               e.log()[e.raft().log().start()].end_offset != last.end_offset &&
               std::min({e.raft().leadership().compactable(), e.raft().stable(),
                         e.replica.wal().progress().flushed()}) == e.log().last_index() &&
               !e.replica.wal().compacting();
    }

    std::uint64_t largest_request_ = 0;
    PerReplica<Backlog> backlogs_{topics_};
    PerReplica<Tail> tails_{topics_};
};

}  // namespace brokersim
