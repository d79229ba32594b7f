// The budget: limits the damage to acknowledged data at any one time, so that a correct broker
// survives every run.
//
// A pure function of the oracle's view when a fault fires; scripted and random faults use the same
// one. The kinds of damage differ in how the damaged broker behaves afterwards:
//   detectable  it detects the damage: it does not start, or does not vote until it has
//               recovered the lost entries from its peers. Its copies are missing.
//   silent      it returns with an older log without noticing, and votes.
//   amnesia     as silent, but with an empty disk: it has also forgotten its term and vote.
//
// With N voters and quorums of q = N/2 + 1, for every entry that the broker has acknowledged:
//   detectable  one undamaged copy must remain elsewhere, and fewer than q voters may be damaged:
//               then every quorum of the others includes a copy of every committed entry.
//   silent      q undamaged copies must remain elsewhere: then every quorum includes at least one
//               of them, even if the damaged voter is part of it.
//   amnesia     in addition, no other voter may still vote in a term in which the broker may have
//               voted: each has stored a higher term, or this one with a vote and is no candidate.
//               No voter may have forgotten its votes before: otherwise two such voters could
//               elect two leaders in one term. And the broker must not have lost entries to
//               damage that it has detected: it would forget that it must not vote. Nor may it
//               be the only initial voter: it would elect itself in term 1 again.
//
// In a joint configuration the rules apply to both sets of voters. No other damage reverts term or
// vote. No setting lifts the rule about votes: two leaders in one term are never legal.
//
// Source: the quorum argument of the Raft paper (5.4), with the damaged broker as an adversary;
// protocol-aware recovery (Alagappan et al., FAST'18) on why a damaged copy must not vote
// unknowingly.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace brokersim {

enum class DamageClass : std::uint8_t { detectable, silent, amnesia };

/// The oracle's view of one partition. Brokers are 0-based.
struct CopiesView {
    std::vector<std::vector<std::uint32_t>> voter_sets;  // one set, or two in a joint configuration
    std::uint32_t target = 0;                            // the broker to be damaged
    std::vector<bool> damaged;  // by broker: does not vote, or is no longer the same voter
    std::vector<bool> holds;  // by broker: has every entry that the target acknowledged, undamaged
    /// For amnesia, by broker: may request or grant a vote in a term that the target has stored.
    std::vector<bool> vote_open = {};
    bool forgot_before = false;  // a broker has already forgotten its votes
    bool founded_alone = false;  // the partition was created with the target as its only voter
};

struct BudgetAnswer {
    bool allowed = true;
    std::string why;      // the rule that forbids it
    bool always = false;  // applies whatever the limits of the scenario are
};

/// If the target is not a voter, any damage is allowed, except amnesia of the only initial voter.
BudgetAnswer within_budget(DamageClass damage, const CopiesView& view);

}  // namespace brokersim
