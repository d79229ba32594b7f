// Confirmations: checks R20 by the replies that reach a leader, without its own table.
//
// A leader that drops a confirmation, or counts it for another follower, cannot hide that a quorum
// has an entry (Raft paper 5.3, 5.4.2).
#pragma once

#include "sim/oracle/invariants/checker.h"

namespace brokersim {

class Confirmations : Checker {
public:
    using Checker::Checker;
    /// Where entries count before they are synced, a follower may lose what it confirmed.
    static bool applies(const Evidence& evidence) {
        return evidence.tuning.wal.durability == broker::Durability::fsync;
    }

    void on(const ReplyHandled<MessageKind::append_reply>& e) {
        if (e.replica.records().ending() || model_.losses.silently_exceeded()) {
            return;
        }
        auto& [term, followers] = leaderships_[e];
        if (std::exchange(term, e.reply.term) != e.reply.term) {
            followers.clear();
        }
        LogIndex& own = row_of(followers, e.from()).confirmed;
        own = e.reply.reject ? LogIndex{} : std::max(own, e.reply.index);  // it may have lost some
        LogIndex const index = own;
        auto const has = [&, &rows = followers](const broker::Member& voter) {
            return voter == member(e.node) || row_of(rows, voter).confirmed >= index;
        };
        bool const is_due = index > e.raft().commit() && index <= e.raft().stable() &&
                            e.log().holds(index, term) && has_quorum(e.raft().configuration(), has);
        require("R20.confirmed", !is_due, e.about(index),
                "leads {} in term {} with commit index {}; a quorum has confirmed {} to it",
                e.model.name, term, e.raft().commit(), index);
    }

private:
    struct Follower {
        broker::Member member;
        LogIndex confirmed = {};
    };

    PerReplica<std::pair<Term, std::vector<Follower>>> leaderships_{topics_};
};

}  // namespace brokersim
