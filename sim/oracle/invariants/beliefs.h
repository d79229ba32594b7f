// Beliefs: what a node believes of its own disk and of its followers, against the truth of the
// disks. Checks R12, R20, R25 and, of leaders in office, R21 and R26.
#pragma once

#include "sim/oracle/invariants/checker.h"

namespace brokersim {

class Beliefs : Checker {
public:
    using Checker::Checker;

    void on(const ReplicaHadInput& e) {
        Seen& seen = seen_[e];
        LogIndex const stable = e.raft().stable();
        bool has_moved = std::exchange(seen.stable, stable) != stable;
        if (has_moved && stable > e.raft().log().start()) {  // else the log proves its snapshot
            const FoldedLog& stored = disks_.stored_log(e.node, e.model.id);
            require(
                "R25",
                stable <= e.log().last_index() && stored.holds(stable, e.log()[stable].chain),
                e.about(stable),
                "counts index {} of {} as stable; its disk stores a log to {} without that entry",
                stable, e.model.name, stored.last_index());
        }
        if (!e.raft().is_leader()) {
            seen.match.clear();
            return;
        }
        has_moved |= std::exchange(seen.commit, e.raft().commit()) != e.raft().commit();
        has_moved |= seen.match.empty();
        seen.match.resize(topics_.brokers());
        for (const broker::raft::Peer& peer : e.leader().peers()) {
            LogIndex const match = peer.progress.match();
            LogIndex const before = std::exchange(seen.match[peer.member.id.value() - 1], match);
            has_moved |= match != before;
            if (match > before) {
                check_match(e, peer.member, match);
            }
        }
        if (has_moved) {
            check_commit(e);
            check_office(e);
        }
    }

    void on(const ProcessEnded& e) { seen_.reset(e.node); }

private:
    struct Seen {
        LogIndex stable;
        LogIndex commit;
        std::vector<LogIndex> match;  // by node - 1, while it leads
    };

    /// A follower in a later term may have replaced the entry.
    void check_match(const AtReplica& e, const broker::Member& follower, LogIndex match) {
        require("R12",
                e.model.stores(e.log(), match)(follower) ||
                    disks_.term_of(follower, e.model.id) > e.raft().term(),
                e.about(match),
                "leads {} in term {} and counts index {} for the {}disk of {}, which lacks it",
                e.model.name, e.raft().term(), match,
                follower == member(follower.id.value()) ? "" : "former ", follower.id);
    }

    /// No quorum may have the first uncommitted entry of the leader's own term.
    void check_commit(const AtReplica& e) {
        LogIndex const next =
            std::max(e.raft().commit().next(), e.leader().replication().first_own());
        bool const has_own = e.raft().stable() >= next;
        auto const has = [&](const broker::Member& voter) {
            // The voter that the node was on a former disk is a peer, too.
            const broker::raft::Peer* const peer = peer_of(e, voter);
            return peer != nullptr ? peer->progress.match() >= next
                                   : voter.id.value() == e.node && has_own;
        };
        require("R20", !has_own || !has_quorum(e.raft().configuration(), has), e.about(next),
                "leads {} in term {} with commit index {}; a quorum has matched {}", e.model.name,
                e.raft().term(), e.raft().commit(), next);
    }

    /// A leader that a change removes leads until that change is permanent (thesis 4.2.2).
    void check_office(const AtReplica& e) {
        const Configuration& members = e.raft().configuration();
        LogIndex const changed = e.log().changed_at();
        if (changed > e.raft().anchor() || !e.raft().leadership().has_own_commit()) {
            return;
        }
        require("R21.joint", !members.joint(), e.node,
                "leads {} and does not leave the joint configuration at {}, which is committed",
                e.model.name, changed);
        require("R26.removed", members.joint() || members.is_voter(member(e.node)), e.node,
                "still leads {} in term {}, though the members at {} are committed without it",
                e.model.name, e.raft().term(), changed);
    }

    PerReplica<Seen> seen_{topics_};
};

}  // namespace brokersim
