// Ballot: a node's term, its vote, and its right to vote. Each change goes to Ready::hard_state.
#pragma once

#include "broker_core/base/hard_state.h"
#include "broker_core/base/probes.h"
#include "broker_core/raft/ready.h"

namespace broker::raft {

class Ballot {
public:
    Ballot(HardState stored, Ready& ready, Probes& probes)
        : ready_{ready}, probes_{probes}, state_{stored} {}

    /// Enters a later term. A vote is bound to its term, and is never withdrawn within it.
    void begin_term(Term term);
    void vote_for(BrokerId candidate);
    /// Restores the right to vote once the log has recovered the entries lost by damage. The log
    /// holds an entry of the term `recovered` that is synced and permanently committed.
    void maybe_lift_floor(Term recovered);
    /// Restores it although those entries are missing: an operator has declared them lost.
    void drop_floor();

    [[nodiscard]] HardState hard_state() const { return state_; }
    [[nodiscard]] Term term() const { return state_.term; }
    [[nodiscard]] BrokerId vote() const { return state_.vote; }
    [[nodiscard]] bool has_floor() const { return state_.floor != Term{}; }
    /// Whether this node may vote and campaign: not while its log lacks entries due to damage.
    [[nodiscard]] bool can_vote() const;

private:
    void persist() { ready_.hard_state = state_; }

    Ready& ready_;
    Probes& probes_;
    HardState state_;
};

}  // namespace broker::raft
