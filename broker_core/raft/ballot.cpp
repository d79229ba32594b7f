// A voter with a damaged log: it follows, but neither votes nor campaigns until its log is
// repaired.
//
// It may have confirmed entries that it has lost, and a leader may have committed them because of
// that. If it voted or campaigned with the remaining log, a quorum could form that never saw them
// (Protocol-Aware Recovery, FAST 2018).
//
// So recovery gives its log a floor: the last term in which it may have confirmed a lost entry. The
// node has moved on to the next term, so that a leader that may count on such a confirmation is
// replaced by an election among the other voters. Every quorum that committed an entry in a term up
// to the floor shares a voter that has the entry with every quorum of those voters. Therefore each
// leader of a later term has all these entries, and they precede its own entries in the log. So
// this node has recovered them when its log holds a permanently committed entry of a term above the
// floor. Until then its confirmations count like any other: they belong to later terms.
//
// If so many voters are damaged that the others are no quorum, no leader is elected: the group
// stops, and nothing is lost by that. An operator may force a configuration (force_members) and
// accept a loss.
#include "broker_core/raft/ballot.h"

#include "broker_core/base/check.h"

namespace broker::raft {

void Ballot::begin_term(Term term) {
    CHECK(term > state_.term);
    state_ = HardState{term, BrokerId{}, state_.floor};
    persist();
}

void Ballot::vote_for(BrokerId candidate) {
    if (state_.vote != candidate) {
        state_.vote = candidate;
        persist();
    }
}

bool Ballot::can_vote() const {
    return !has_floor();
}

void Ballot::maybe_lift_floor(Term recovered) {
    if (has_floor() && recovered > state_.floor) {
        drop_floor();
        probes_.reached(Probe::wal_repaired);
    }
}

void Ballot::drop_floor() {
    state_.floor = Term{};
    persist();
}

}  // namespace broker::raft
