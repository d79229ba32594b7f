// PreVotes: a broker that was cut off does not depose a working leader (thesis 9.6, 4.2.3). Checks
// R26.
#pragma once

#include "sim/oracle/invariants/checker.h"

#include <map>
#include <set>

namespace brokersim {

class PreVotes : Checker {
public:
    using Checker::Checker;

    void on(const MessageHandled<MessageKind::pre_vote>& e) {
        const auto* const follower = std::get_if<broker::raft::Follower>(&e.raft().role());
        bool const is_bound = follower != nullptr && follower->leader != broker::BrokerId{} &&
                              e.now < follower->leader_heard + tuning_.raft.election_timeout;
        Time& at = bound_at_[{{e.model.id, e.message.term, e.message.from}, e.message.to}];
        at = is_bound && at != Time::never() ? e.now : Time::never();
    }

    void on(const MessageSent<MessageKind::pre_vote_reply>& e) {
        if (!e.message.reject) {
            Candidacy const candidacy{e.model.id, e.message.term, e.message.to};
            granted_.insert(candidacy);
            auto const bound = bound_at_.find({candidacy, e.message.from});
            require("R26.disrupts", bound == bound_at_.end() || bound->second != e.now, e.node,
                    "hears its leader of {}, and grants {} a pre-vote for term {}", e.model.name,
                    e.message.to, e.message.term);
        }
    }

    /// force: a leader has told it to campaign.
    void on(const MessageSent<MessageKind::vote>& e) {
        require("R26.pre_vote",
                e.message.force || granted_.contains({e.model.id, e.message.term, e.message.from}),
                e.node, "campaigns for term {} of {} without a pre-vote", e.message.term,
                e.model.name);
    }

private:
    using Candidacy = std::tuple<PartitionId, Term, broker::BrokerId>;

    std::set<Candidacy> granted_;
    /// By voter: when it last had to ignore a request. Never: it was free to grant one, and that
    /// reply may leave at any time.
    std::map<std::pair<Candidacy, broker::BrokerId>, Time> bound_at_;
};

}  // namespace brokersim
