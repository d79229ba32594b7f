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

    void on(const MessageHandled<MessageKind::pre_vote>& event);
    void on(const MessageSent<MessageKind::pre_vote_reply>& event);
    void on(const MessageSent<MessageKind::vote>& event);

private:
    using Candidacy = std::tuple<PartitionId, Term, broker::BrokerId>;

    Duration timeout_;
    std::set<Candidacy> granted_;
    /// By voter: when it last had to ignore a request. Never: it was free to grant one, and that
    /// reply may leave at any time.
    std::map<std::pair<Candidacy, broker::BrokerId>, Time> bound_at_;
};

}  // namespace brokersim
