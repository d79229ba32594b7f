// Both ends of a heartbeat. It names no previous entry, so its commit index is safe only because
// the leader clamps it and the follower compares its term.
#include "broker_core/raft/raft.h"
#include "broker_core/raft/replication.h"

#include <algorithm>

namespace broker::raft {

void Replication::send_heartbeats() {
    for (const Peer& peer : peers_) {
        // Clamped to what the member holds (thesis 3.7), and with the term of that entry: a disk
        // that reverted to an older state may again hold entries that were truncated since.
        LogIndex const commit = std::min(log_.commit(), peer.progress.match());
        Term const term = log_.entries().term_at(commit);  // 0, if it is compacted
        outbox_.send(peer.member, Message{.kind = MessageKind::heartbeat,
                                          .index = log_.anchor(),
                                          .log_term = term,
                                          .mark = log_.entries().mark_of(term),
                                          .commit = commit,
                                          .round = round_});
    }
}

void Raft::on_heartbeat(Time now, const Message& message) {
    // The leader clamps commit to entries that it knows this node holds. It no longer knows the
    // terms of compacted entries; a follower that lacks those gets a snapshot.
    bool const news = message.commit > log_.commit() && message.log_term != Term{};
    bool const lacks = message.commit > log_.last_index();
    if (lacks ||
        (news && !log_.entries().matches(message.commit, message.log_term, message.mark))) {
        // This node confirmed the entry and has lost it: to a power loss before a sync, or to a
        // disk that lied about one. Reject, so that the leader sends it again.
        refuse(message, message.commit);
    } else {
        if (news) {
            verified_ = std::max(verified_, message.commit);  // after a restart, the only proof
            log_.commit_to(message.commit);
        }
        log_.anchor_to(std::min(message.index, verified_));
        outbox_.reply(message, Message{.kind = MessageKind::heartbeat_reply,
                                       .declines_leadership = condition_.full || condition_.leaving,
                                       .short_of_space = condition_.full,
                                       .index = std::min(log_.synced(), verified_),
                                       .round = message.round});
    }
    note_leader_commit(now, message.index);  // `commit` is clamped to what this node holds
}

}  // namespace broker::raft
