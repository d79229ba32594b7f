// Beliefs: what a node believes after a step, of itself and of others, against the truth of the
// disks. Checks R12, R14, R15, R19, R20, R25 and, of leaders in office, R21 and R26.
//
// A rule of a leader looks at what moved since the last step: a few comparisons each time.
#pragma once

#include "broker_core/broker/node.h"
#include "sim/oracle/invariants/checker.h"
#include "sim/oracle/invariants/per_replica.h"

#include <cstdint>
#include <vector>

namespace brokersim {

/// The indexes and terms that a replica reports of itself.
struct Standing {
    LogIndex start;  // the last entry of the snapshot
    LogIndex commit;
    LogIndex stable;
    LogIndex last;
    Term last_term;
    Term term;
    bool candidate = false;
};
/// The rule that their order breaks, R14 or R15; nullptr: none.
const char* disorder(const Standing& of);

class Beliefs : Checker {
public:
    Beliefs(const Evidence& evidence, const broker::Tuning& tuning);

    void on(const ReplicaHadInput& event);
    void on(const ProcessEnded& event);

private:
    /// After the last step. role: std::variant::index() of raft::Role.
    struct Seen {
        std::size_t role = 0;
        Term term;
        broker::BrokerId leader;  // the last one known in this term
        broker::BrokerId vote;
        LogIndex stable;
        LogIndex commit;
        std::vector<LogIndex> match;  // by node - 1, while it leads

        /// Whether role, term, vote and a known leader are unchanged.
        [[nodiscard]] bool has_role_of(const broker::raft::Raft& raft) const;
        /// Whether the commit index and all matches of a leader are unchanged.
        [[nodiscard]] bool has_progress_of(std::uint32_t node,
                                           const broker::raft::Raft& raft) const;
    };

    void check_order(std::uint32_t node, const broker::Replica& replica);
    void check_role(std::uint32_t node, const broker::Replica& replica, Seen& seen);
    /// A follower without an election timer must be one that no quorum can need as its leader.
    void check_passive(std::uint32_t node, const broker::Replica& replica);
    void check_stable(std::uint32_t node, const broker::Replica& replica, Seen& seen);
    void check_matches(std::uint32_t node, const broker::Replica& replica, Seen& seen);
    void check_commit(std::uint32_t node, const broker::Replica& replica);
    void check_membership(std::uint32_t node, const broker::Replica& replica);

    bool commit_before_own_sync_;
    PerReplica<Seen> seen_;
};

}  // namespace brokersim
