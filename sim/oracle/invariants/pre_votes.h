// PreVotes: a broker that was cut off does not depose a working leader (thesis 9.6, 4.2.3).
//
//   R26.pre_vote  a candidate asks for votes, though no other broker has granted it a pre-vote and
//                 no leader has told it to campaign
//   R26.disrupts  a follower grants a pre-vote within an election timeout of hearing its leader
#pragma once

#include "sim/oracle/invariants/checker.h"

#include <cstdint>
#include <map>
#include <set>
#include <tuple>

namespace brokersim {

class PreVotes : Checker {
public:
    PreVotes(const Evidence& evidence, const broker::Tuning& tuning)
        : Checker{evidence}, timeout_{tuning.raft.election_timeout} {}

    // Times are by the monotonic clock of the voter.
    /// The voter, which does not lead, has handled this request for a pre-vote.
    void on_request(const broker::Replica& voter, const broker::raft::Message& request, Time now);
    /// A reply to such a request leaves.
    void on_reply(PartitionId partition, const broker::raft::Message& reply, Time now);
    /// A request for a real vote leaves.
    void on_vote_request(PartitionId partition, const broker::raft::Message& request);

private:
    using Candidacy = std::tuple<PartitionId, Term, broker::BrokerId>;

    Duration timeout_;
    std::set<Candidacy> granted_;
    /// By voter: when it last had to ignore a request. Never: it was free to grant one, and that
    /// reply may leave at any time.
    std::map<std::pair<Candidacy, broker::BrokerId>, Time> bound_at_;
};

}  // namespace brokersim
