// CommitRules: a commit is the same on every node, on a quorum, of the leader's term, and
// permanent. Checks R2, R4, R6, R7, R8, R13, R17, B2 and, of the commit index, R9 and R15.
#pragma once

#include "sim/oracle/invariants/checker.h"

namespace brokersim {

class CommitRules : Checker {
public:
    using Checker::Checker;

    void on(const Elected& e) {
        require("R4", e.log().agrees(e.model.committed, e.owed), e.about(e.owed),
                "leads term {} of {} without the committed entry {} of term {}", e.term,
                e.model.name, e.owed, e.model.committed[e.owed].term);
    }

    void on(const Truncating& e) {
        // A leader may truncate in the step in which it steps down, but then in a later term.
        require("R2", e.state().leads_in != e.term, e.node,
                "leads {} in term {} and truncated its log at index {}", e.model.name, e.term,
                e.first);
        LogIndex const fixed = std::max(e.state().commit, e.model.committed_before(e.term.next()));
        bool const is_committed = e.first <= fixed && e.log().agrees(e.model.committed, e.first);
        require("R13", !is_committed || !e.model.is_owed(e.first, e.term), e.about(e.first),
                "truncated committed entry {} of {}", e.first, e.model.name);
    }

    void on(const Committing& e) {
        require("R9.commit", e.commit >= e.state().commit, e.node,
                "lowered the commit index of {} from {} to {}", e.model.name, e.state().commit,
                e.commit);
        require("R15", e.commit <= e.log().last_index(), e.node,
                "committed {} of {} beyond its log end {}", e.commit, e.model.name,
                e.log().last_index());
    }

    void on(const Committed& e) {
        LogIndex const other =
            e.log().first_difference(e.model.committed, std::min(e.commit, e.known));
        require("R6", other == LogIndex{}, e.about(other),
                "reports (index {}, term {}) of {} as committed; another node had reported another "
                "entry there, of term {}",
                other, e.log()[other].term, e.model.name, e.model.committed[other].term);
        if (e.is_first) {
            check_acknowledged(e);
        }
        if (e.raft().is_leader()) {
            check_quorum(e);
        }
    }

    void on(const ReplicaDeleting& e) {
        require("R17.deleted", e.model.committed.ends(), e.node,
                "deleted its replica of {}, and no committed entry ends it", e.model.name);
    }
    void on(const Truncated& e) { check_copies(e.node, e.model); }
    void on(const ProcessEnded& e) {
        for (const PartitionModel& partition : model_.partitions) {
            check_copies(e.node, partition);
        }
    }

private:
    void check_acknowledged(const Committed& e) {
        LogIndex const last = e.model.promises.acknowledged_entry;
        Term const term = e.raft().term();
        // A node that wins an older term late cannot know of later ones.
        bool const is_owed = e.model.committed[last].term < term && e.model.is_owed(last, term);
        require("B2", !is_owed || e.log().agrees(e.model.committed, last), e.node,
                "begins to commit in term {} of {} without entry {}, which was acknowledged "
                "(acks=all)",
                term, e.model.name, last);
    }

    void check_quorum(const Committed& e) {
        auto const stores = e.model.stores(e.log(), e.commit);
        // A leader counts by the last configuration in its log, committed or not (Raft paper, 6).
        // The count may have allowed it to append the next one in the same step.
        if (e.log().any_members_since(
                std::max(e.end_before, e.commit),
                [&](const Configuration& members) { return has_quorum(members, stores); })) {
            violations_.checked(Rule::r7);
        } else {
            const std::vector<broker::Member>& voters = e.log().members().voters;
            require("R7", false, e.about(e.commit),
                    "committed index {} of {} in term {}; stored on {} of {} voters", e.commit,
                    e.model.name, e.raft().term(), std::ranges::count_if(voters, stores),
                    voters.size());
        }
        require("R8", e.log()[e.commit].term == e.raft().term(), e.about(e.commit),
                "committed index {} of {}, of term {}, by counting in term {}", e.commit,
                e.model.name, e.log()[e.commit].term, e.raft().term());
    }

    /// A node that lacks an earlier entry lacks the last one, too.
    void check_copies(std::uint32_t node, const PartitionModel& partition) {
        LogIndex const last = partition.committed.last_index();
        if (partition.has_ended || !partition.is_owed(last)) {
            return;
        }
        const Configuration& members = partition.committed.members();
        auto const stores = partition.stores(partition.committed, last);
        require(
            "R17", meets_every_quorum(members, stores), {node, partition.id, last},
            "has crashed or truncated, and committed index {} of {} is stored on {} of {} voters",
            last, partition.name, std::ranges::count_if(members.voters, stores),
            members.voters.size());
    }
};

}  // namespace brokersim
