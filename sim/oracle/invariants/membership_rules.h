// MembershipRules: how the members of a partition change. Checks R21.
//
// A joint configuration commits nothing without a majority of the new voters, and no later request
// can revoke it. So a leader must have heard such a majority within its election timeout
// (R21.target), unless an administrator orders the change from it directly, or the change only
// replaces a disk.
#pragma once

#include "sim/oracle/invariants/checker.h"

#include <set>

namespace brokersim {

class MembershipRules : Checker {
public:
    using Checker::Checker;

    void on(const EntryAppended& e) {
        LogIndex const index = e.log().last_index();
        const Configuration& next = e.log().members();
        if (!e.is_own || e.log().changed_at() != index || was_forced(e.model, next)) {
            return;
        }
        // The rule trusts the leader's commit index, which R7 checks in the same step.
        LogIndex const earlier = e.log().changed_at(index.previous());
        require("R21.uncommitted", earlier <= e.raft().commit(), e.node,
                "changes the members of {} at index {} before the change at {} is committed",
                e.model.name, index, earlier);
        const Configuration& before = e.log().members(earlier);
        bool const overlaps = next.joint() ? !before.joint() && next.outgoing == before.voters
                                           : next.voters == before.voters;
        require("R21.quorum", overlaps, e.node,
                "changes the members of {} at index {} to a set that may decide without the one "
                "before",
                e.model.name, index);
    }

    void on(const LogChanged& e) {
        const Configuration& used = e.raft().configuration();
        require("R21.in_force", used == e.log().members() || was_forced(e.model, used), e.node,
                "uses other members of {} than the last ones in its log, at {}", e.model.name,
                e.log().changed_at());
    }

    void on(const DatagramArrived& e) { heard_at(e.node, e.datagram.from) = e.now; }
    void on(const AdminAccepted& e) {
        if (const auto* const change = std::get_if<broker::ChangeMembers>(&e.request.what)) {
            ordered_.emplace(e.node, e.model.id, change->voters);
        }
    }

    void on(const LeaderReconfigured& e) {
        using broker::raft::ids_of;
        const auto& [voters, outgoing, learners] = e.members;
        if (outgoing.empty()) {
            return;
        }
        for (const broker::Member& voter : voters) {
            const broker::raft::Peer* const peer = peer_of(e, voter);
            if (peer != nullptr && !broker::raft::is_among(outgoing, voter)) {  // thesis 4.2.1
                require("R21.learner", e.log().holds(peer->progress.match(), e.raft().term()),
                        e.node, "makes {} a voter of {}, which has confirmed {} of {} entries",
                        voter.id, e.model.name, peer->progress.match(), e.raft().commit());
            }
        }
        auto const is_heard = [&](const broker::Member& voter) {
            Time const at = heard_at(e.node, voter.id);
            return voter.id.value() == e.node ||
                   (at != Time::never() && e.now - at <= tuning_.raft.election_timeout);
        };
        if (ids_of(voters) != ids_of(outgoing) &&
            !ordered_.contains({e.node, e.model.id, voters})) {
            require("R21.target", has_majority(voters, is_heard), e.node,
                    "moves {} to {} voters, and has lately heard only {} of them", e.model.name,
                    voters.size(), std::ranges::count_if(voters, is_heard));
        }
    }

private:
    static bool was_forced(const PartitionModel& partition, const Configuration& members) {
        return !members.joint() && members.learners.empty() &&
               std::ranges::any_of(partition.forced, [&](const auto& order) {
                   return order.second == members.voters;
               });
    }
    Time& heard_at(std::uint32_t node, broker::BrokerId from) {
        return heard_at_[(node - 1) * topics_.brokers() + from.value() - 1];
    }

    std::vector<Time> heard_at_{std::size_t{topics_.brokers()} * topics_.brokers(), Time::never()};
    std::set<std::tuple<std::uint32_t, PartitionId, std::vector<broker::Member>>> ordered_;
};

}  // namespace brokersim
