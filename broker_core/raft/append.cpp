// The follower's side of the log: appends and heartbeats (Raft paper, figure 2, receiver
// implementation).
#include "broker_core/base/check.h"
#include "broker_core/raft/raft.h"

#include <algorithm>

namespace broker::raft {

void Raft::on_append(Time now, const Received& received) {
    const Message& message = received.message;
    CHECK(message.term == hard_state_.term);
    CHECK(!is_leader());  // there cannot be two leaders in one term
    become_follower(now, message.term, message.from);
    if (!apply_append(message, received.entries)) {
        // The first append behind a gap tells the leader of it. The heartbeats find out whether the
        // missing one was lost. A leader repeats an append if it has missed the rejection.
        bool const gap_is_known = !held_.empty();
        if (message.index > log_.last_index() && hold(received) && gap_is_known) {
            return;
        }
        probes_.reached(Probe::append_rejected);
        refuse(message, message.index);
        return;
    }
    if (!held_.empty()) {
        apply_held();
    }
}

void Raft::refuse(const Message& message, LogIndex index) {
    // Skips whole terms at a time. The leader may no longer know the term of an entry that it
    // compacted.
    LogIndex const end = std::min(index, log_.last_index());
    LogIndex const hint =
        message.log_term == Term{} ? end : log_.last_possible_match(end, message.log_term);
    reply(message, Message{.kind = MessageKind::append_reply,
                           .reject = true,
                           .index = index,
                           .log_term = log_.term_at(hint),
                           .hint = hint});
}

bool Raft::apply_append(const Message& message, std::span<const EntryView> entries) {
    // AppendEntries, receiver implementation (Raft paper, figure 2), step by step.
    // 2. Reject if the log has no entry at prev with a matching term. Entries covered by the
    //    snapshot are committed, so the leader's entries up to there are identical.
    LogIndex const before = message.index;
    bool const in_snapshot = before < log_.start();
    if (!in_snapshot && !log_.matches(before, message.log_term)) {
        return false;
    }

    // 3. and 4. Skip entries that are already present, truncate only at a real conflict, append new
    //    ones. An overlapping append must not truncate: a delayed one would remove entries that
    //    this node has confirmed since.
    LogIndex at = before.next();
    std::size_t skip = 0;
    while (skip < entries.size() && (at <= log_.start() || log_.matches(at, entries[skip].term))) {
        // A leader contradicts the snapshot only if a quorum has lost committed entries.
        CHECK_KEPT(log_.may_match(at, entries[skip].term));
        ++skip;
        ++at;
    }
    if (skip > 0) {
        probes_.reached(Probe::append_overlapped);
    }
    if (skip < entries.size()) {
        if (at <= log_.last_index()) {
            lower_commit(at);
            CHECK(!ready_.append_from);  // the broker performs truncations before appends
            forget_configurations_from(at);
            log_.truncate(at);
            stable_ = std::min(stable_, at.previous());
            synced_ = std::min(synced_, at.previous());
            ++generation_;
            ready_.truncate_from = at;
            probes_.reached(Probe::log_truncated);
            led_ = led_ == Led::never ? led_ : Led::truncated_since;
        }
        if (!ready_.append_from) {
            ready_.append_from = at;
        }
        for (; skip < entries.size(); ++skip) {
            const EntryView& entry = entries[skip];
            CHECK(entry.term >= log_.last_term());
            log_.append(Entry{entry.term, entry.control,
                              Bytes{entry.payload.begin(), entry.payload.end()}});
            note_configuration(log_.last_index(), log_.at(log_.last_index()));
        }
    }

    // 5. Commit up to the last entry that this message verified, never up to the end of the local
    //    log.
    LogIndex const verified =
        std::max(before + entries.size(), in_snapshot ? log_.start() : before);
    verified_ = std::max(verified_, verified);
    commit_to(std::min(message.commit, verified));
    // The reply names the last verified entry, and leaves once that entry is durable.
    reply(message, Message{.kind = MessageKind::append_reply, .index = verified}, verified);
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

void Raft::send_heartbeat(Leader::Peer& peer) {
    // Clamped to what the member holds (thesis 3.7), and with the term of that entry: a disk that
    // reverted to an older state may again hold entries that were truncated since.
    LogIndex const commit = std::min(commit_, peer.progress.match());
    send(peer.member, Message{.kind = MessageKind::heartbeat,
                              .index = anchor(),
                              .log_term = commit < log_.start() ? Term{} : log_.term_at(commit),
                              .commit = commit,
                              .round = std::get<Leader>(role_).round});
}

void Raft::on_heartbeat(Time now, const Message& message) {
    CHECK(!is_leader());
    become_follower(now, message.term, message.from);
    // The leader clamps commit to entries that it knows this node holds. It no longer knows the
    // terms of compacted entries; a follower that lacks those gets a snapshot.
    bool const news = message.commit > commit_ && message.log_term != Term{};
    bool const lacks = message.commit > log_.last_index();
    if (lacks || (news && !log_.matches(message.commit, message.log_term))) {
        // This node confirmed the entry and has lost it: to a power loss before a sync, or to a
        // disk that lied about one. Reject, so that the leader sends it again.
        refuse(message, message.commit);
        return;
    }
    if (news) {
        verified_ = std::max(verified_, message.commit);  // after a restart, the only proof of it
        commit_to(message.commit);
    }
    anchor_ = std::max(anchor_, std::min({message.index, verified_, commit_}));
    reply(message, Message{.kind = MessageKind::heartbeat_reply,
                           .declines_leadership = full_ || leaving_,
                           .short_of_space = full_,
                           .index = std::min(synced_, verified_),
                           .round = message.round});
}

void Raft::lower_commit(LogIndex first) {
    if (first > commit_) {
        return;
    }
    CHECK_KEPT(first > anchor());
    commit_ = first.previous();
    probes_.reached(Probe::committed_cut);
}

void Raft::commit_to(LogIndex index) {
    if (index <= commit_) {
        return;
    }
    CHECK(index <= log_.last_index());
    commit_ = index;
    ready_.commit = index;
    probes_.reached(Probe::raft_committed);
}

}  // namespace broker::raft
