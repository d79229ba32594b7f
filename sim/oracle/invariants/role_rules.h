// RoleRules: how a replica changes its role, leader and vote (R19), and which replicas campaign
// (R26).
#pragma once

#include "sim/oracle/invariants/checker.h"

#include <array>

namespace brokersim {

class RoleRules : Checker {
public:
    using Checker::Checker;

    void on(const ReplicaHadInput& e) {
        const broker::raft::Raft& raft = e.raft();
        Seen& seen = seen_[e];
        Seen const now{Role{raft.role().index()}, raft.term(), raft.leader(), raft.ballot().vote()};
        if (now == seen && now.leader != none) {
            return;
        }
        bool const campaigns = now.role == Role::pre_candidate || now.role == Role::candidate;
        require("R19.role",
                seen.role == Role::leader ? !campaigns
                                          : seen.role != Role::follower || now.role != Role::leader,
                e.node, "was {} of {} in term {} and then became {} in term {}", name_of(seen.role),
                e.model.name, seen.term, name_of(now.role), now.term);
        if (campaigns && now.role != seen.role) {
            require("R26.outsider",
                    raft.configuration().contains(member(e.node)) ||
                        e.log().changed_at() > raft.anchor(),
                    e.node, "campaigns for {}, though it knows that it was removed", e.model.name);
        }
        if (now.leader == none && raft.next_deadline() == Time::never()) {
            check_passive(e);
        }
        Seen const before = std::exchange(seen, now);
        if (before.term == now.term) {
            keep(e, "leader", before.leader, seen.leader);
            keep(e, "vote", before.vote, seen.vote);
        }
    }

    void on(const ProcessEnded& e) { seen_.reset(e.node); }

private:
    enum class Role : std::size_t { follower, pre_candidate, candidate, leader };  // of raft::Role
    static_assert(
        std::is_same_v<std::variant_alternative_t<3, broker::raft::Role>, broker::raft::Leader>);
    static constexpr broker::BrokerId none{};

    struct Seen {
        Role role = Role::follower;
        Term term;
        broker::BrokerId leader;  // the last one known in this term
        broker::BrokerId vote;
        friend bool operator==(const Seen&, const Seen&) = default;
    };

    static const char* name_of(Role role) {
        constexpr std::array names = {"a follower", "a pre-candidate", "a candidate", "the leader"};
        return names.at(static_cast<std::size_t>(role));
    }

    void keep(const AtReplica& e, const char* what, broker::BrokerId before,
              broker::BrokerId& now) {
        now = now == none ? before : now;
        require("R19.vote", before == none || before == now, e.node,
                "changed its {} in term {} of {} from {} to {}", what, e.raft().term(),
                e.model.name, before, now);
    }

    /// A follower without an election timer must be one that no quorum can need as its leader.
    /// Until its removal is permanent, a voter may hold the only log that can win (thesis 4.2.2).
    void check_passive(const AtReplica& e) {
        const broker::raft::Raft& raft = e.raft();
        LogIndex const changed = e.log().changed_at();
        LogIndex const former = e.log().changed_at(changed.previous());
        bool const is_needed = raft.configuration().is_voter(member(e.node)) ||
                               (changed > raft.anchor() && former != LogIndex{} &&
                                e.log().members(former).is_voter(member(e.node)));
        // The rules for progress believe Raft::is_fenced(), so this one must not.
        auto const order = e.model.forced.upper_bound(raft.log().last_term());
        bool const is_fenced = order != e.model.forced.end() && order->first <= raft.term();
        require("R26.passive", !is_needed || !raft.ballot().can_vote() || is_fenced, e.node,
                "knows no leader of {} and will never campaign, though it may still be a voter",
                e.model.name);
    }

    PerReplica<Seen> seen_{topics_};
};

}  // namespace brokersim
