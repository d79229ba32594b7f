// The follower's side of the log. It takes the appends, heartbeats and snapshots of the
// leader of the current term (Raft paper, figures 2 and 13, "Receiver implementation").
#include "broker_core/base/check.h"
#include "broker_core/raft/raft.h"

#include <algorithm>

namespace broker::raft {

void Raft::forget_former_leader() {
    held_.clear();
    incoming_.reset();
    verified_ = LogIndex{};
}

void Raft::on_append(Time now, const Received& received) {
    const Message& message = received.message;
    if (!apply_append(message, received.entries)) {
        // The first append behind a gap tells the leader of it. The heartbeats find out whether the
        // missing one was lost. A leader repeats an append if it has missed the rejection.
        bool const gap_is_known = !held_.empty();
        bool const is_held = message.index > log_.last_index() && hold(received);
        if (!is_held || !gap_is_known) {
            probes_.reached(Probe::append_rejected);
            refuse(message, message.index);
        }
    } else if (!held_.empty()) {
        apply_held();
    }
    note_leader_commit(now, message.commit);
}

void Raft::refuse(const Message& message, LogIndex index) {
    // Skips whole terms at a time. The leader may no longer know the term of an entry that it
    // compacted.
    LogIndex const end = std::min(index, log_.last_index());
    const Log& log = log_.entries();
    LogIndex hint =
        message.log_term == Term{} ? end : log.last_possible_match(end, message.log_term);
    if (log.matches(hint, message.log_term) && !log.matches(hint, message.log_term, message.mark)) {
        hint = log.last_possible_match(hint, message.log_term.previous());  // another leader's
    }
    outbox_.reply(message, Message{.kind = MessageKind::append_reply,
                                   .reject = true,
                                   .index = index,
                                   .log_term = log_.entries().term_at(hint),
                                   .hint = hint});
}

void Raft::confirm(const Message& message, LogIndex index) {
    outbox_.reply(message, Message{.kind = MessageKind::append_reply, .index = index}, index);
}

bool Raft::apply_append(const Message& message, std::span<const EntryView> entries) {
    // AppendEntries, receiver implementation (Raft paper, figure 2), step by step.
    // 2. Reject if the log has no entry at prev with a matching term. Entries covered by the
    //    snapshot are committed, so the leader's entries up to there are identical.
    LogIndex const before = message.index;
    bool const in_snapshot = before < log_.start();
    if (!log_.entries().may_match(before, message.log_term, message.mark)) {
        // A leader contradicts the snapshot only if a quorum has lost committed entries.
        CHECK_KEPT(before > log_.start());
        return false;
    }

    // 3. and 4. Skip entries that are already present, truncate only at a real conflict, append new
    //    ones. An overlapping append must not truncate: a delayed one would remove entries that
    //    this node has confirmed since.
    LogIndex at = before.next();
    std::size_t skip = 0;
    TermStart current{.term = message.log_term, .mark = message.mark};
    for (; skip < entries.size() && at <= log_.last_index(); ++skip, ++at) {
        if (entries[skip].term != current.term) {
            current = {at, entries[skip].term, mark_of(entries[skip])};
        }
        if (!log_.entries().may_match(at, current.term, current.mark)) {
            CHECK_KEPT(at > log_.start());
            break;
        }
    }
    if (skip > 0) {
        probes_.reached(Probe::append_overlapped);
    }
    if (skip < entries.size()) {
        if (at <= log_.last_index()) {
            if (!may_drop({at, log_.entries().term_at(at) == current.term})) {
                return true;
            }
            log_.lower_commit(at);
            log_.truncate(at);
            ++conflicts_;
            probes_.reached(Probe::log_truncated);
        }
        for (; skip < entries.size(); ++skip) {
            const EntryView& entry = entries[skip];
            CHECK(entry.term >= log_.entries().last_term());
            log_.append(Entry{entry.term, entry.control,
                              Bytes{entry.payload.begin(), entry.payload.end()}});
        }
    }

    // 5. Commit up to the last entry that this message verified, never up to the end of the local
    //    log.
    LogIndex const verified =
        std::max(before + entries.size(), in_snapshot ? log_.start() : before);
    verified_ = std::max(verified_, verified);
    log_.commit_to(std::min(message.commit, verified));
    confirm(message, verified);
    return true;
}

bool Raft::may_drop(Conflict conflict) {
    const Log& log = log_.entries();
    if (!config_.saves_dropped ||
        condition_.saved == Suffix{conflict.first, log.last_index(), log.last_term()}) {
        return true;
    }
    for (LogIndex index = conflict.first; index <= log.last_index(); ++index) {
        if (index <= log_.anchor() || !log.at(index).control) {
            outbox_.ready().conflict = conflict;
            return false;
        }
    }
    return true;
}

bool Raft::hold(const Received& received) {
    bool const is_repeated = std::ranges::any_of(
        held_, [&](const Held& held) { return held.message.index == received.message.index; });
    // A whole window fits, because the leader repeats all of it for one append that is missing.
    std::size_t const held_max =
        std::max<std::size_t>(held_capacity_min, config_.tuning.max_inflight);
    if (received.entries.empty() || is_repeated || held_.size() >= held_max) {
        return false;
    }
    Held held{received.message, {}};
    held.entries.reserve(received.entries.size());
    for (const EntryView& entry : received.entries) {
        held.entries.push_back(
            Entry{entry.term, entry.control, Bytes{entry.payload.begin(), entry.payload.end()}});
    }
    held_.push_back(std::move(held));
    return true;
}

void Raft::apply_held() {
    bool progress = true;
    while (progress) {
        progress = false;
        for (std::size_t i = 0; i < held_.size(); ++i) {
            if (held_[i].message.index > log_.last_index()) {
                continue;
            }
            Held const held = std::move(held_[i]);
            held_.erase(held_.begin() + static_cast<std::ptrdiff_t>(i));
            std::vector<EntryView> entries;
            for (const Entry& entry : held.entries) {
                entries.push_back(EntryView{entry.term, entry.control, entry.payload});
            }
            // It comes from the same leader and term, so it can only extend the log, not contradict
            // it.
            progress = apply_append(held.message, entries);
            break;
        }
    }
}

void Raft::note_leader_commit(Time now, LogIndex committed) {
    lacks_committed_ = committed > std::max(verified_, log_.commit());
    if (!lacks_committed_) {
        up_to_date_until_ = now + config_.tuning.election_timeout;
    }
}

void Raft::on_snapshot(const Received& received) {
    const Message& message = received.message;
    if (log_.entries().may_match(message.index, message.log_term, message.mark)) {
        // The log already holds the committed entries that the snapshot covers. Nothing needs to be
        // installed, and the entries after it must be kept (Raft paper, figure 13, step 6).
        incoming_.reset();
        verified_ = std::max(verified_, message.index);
        log_.commit_to(message.index);
        confirm(message, message.index);
        return;
    }
    CHECK_KEPT(message.index > log_.start());
    bool const continues =
        incoming_ && incoming_->term == message.term && incoming_->index == message.index &&
        incoming_->log_term == message.log_term && incoming_->total == message.total;
    if (!continues) {
        incoming_ = Incoming{message.term, message.index, message.log_term, message.total, {}};
    }
    if (message.offset == incoming_->bytes.size()) {
        append(incoming_->bytes, received.chunk);
    } else {
        probes_.reached(Probe::snapshot_chunk_refused);
    }
    if (incoming_->bytes.size() < incoming_->total) {
        outbox_.reply(message, Message{.kind = MessageKind::snapshot_reply,
                                       .index = message.index,
                                       .offset = incoming_->bytes.size()});
        return;
    }
    Result<Snapshot> snapshot = decode_snapshot(incoming_->bytes);
    bool const names_itself =
        snapshot && snapshot->index == message.index && snapshot->term == message.log_term;
    if (names_itself && !may_drop({log_.entries().first_conflict(*snapshot)})) {
        return;
    }
    incoming_.reset();
    if (!names_itself) {
        probes_.reached(Probe::snapshot_corrupt);
        outbox_.reply(message,
                      Message{.kind = MessageKind::snapshot_reply, .index = message.index});
        return;
    }
    log_.install(std::move(*snapshot));
    verified_ = message.index;
    held_.clear();
    confirm(message, message.index);
}

}  // namespace broker::raft
