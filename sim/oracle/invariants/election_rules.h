// ElectionRules: one leader per term (R1), and the terms and votes on the disks (R9, R10).
#pragma once

#include "sim/oracle/invariants/checker.h"

#include <map>

namespace brokersim {

class ElectionRules : Checker {
public:
    using Checker::Checker;

    void on(const Elected& e) {
        std::uint32_t const first =
            leaders_.try_emplace({e.model.id, e.term}, e.node).first->second;
        require("R1", first == e.node, 0, "term {} of {} has two leaders: n{} and n{}", e.term,
                e.model.name, first, e.node);
    }

    void on(const DiskChanged& e) {
        Voter& voter = voters_[e];
        HardState const now = disks_.hard_state(e.node, e.model.id);
        HardState const before = std::exchange(voter.durable, now);
        if (now == before) {
            return;
        }
        require("R9.vote", continues(before, now), e.node,
                "changed the durable (term, vote) of {} from ({}, {}) to ({}, {})", e.model.name,
                before.term, before.vote, now.term, now.vote);
        if (now.vote != broker::BrokerId{}) {
            broker::BrokerId const first = voter.votes.emplace(now.term, now.vote).first->second;
            require("R10", first == now.vote, e.node, "voted in term {} of {} for {} and for {}",
                    now.term, e.model.name, first, now.vote);
        }
    }

    void on(const DiskEmptied& e) { voters_.reset(e.node); }

    /// Whether a voter in the state `before` may reach the state `now`.
    static bool continues(const HardState& before, const HardState& now) {
        return now.term > before.term ||
               (now.term == before.term &&
                (before.vote == broker::BrokerId{} || now.vote == before.vote));
    }

private:
    struct Voter {
        HardState durable;
        std::map<Term, broker::BrokerId> votes;
    };

    std::map<std::pair<PartitionId, Term>, std::uint32_t> leaders_;
    PerReplica<Voter> voters_{topics_};
};

}  // namespace brokersim
