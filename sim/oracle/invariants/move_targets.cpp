// Looks at each joint configuration in the step that appends it.
#include "sim/oracle/invariants/move_targets.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {

void MoveTargets::on(const AdminAccepted& event) {
    const auto& [node, leader, request] = event;
    if (const auto* const change = std::get_if<broker::ChangeMembers>(&request.what)) {
        ordered_.emplace(node, request.partition, change->voters);
    }
}

void MoveTargets::check_new_voters(std::uint32_t node, const broker::Replica& replica,
                                   const broker::raft::Configuration& joint) {
    using broker::raft::is_among;
    const auto& leader = std::get<broker::raft::Leader>(replica.raft().role());
    for (const broker::raft::Peer& peer : leader.peers()) {
        if (!is_among(joint.voters, peer.member) || is_among(joint.outgoing, peer.member)) {
            continue;
        }
        violations_.checked(Rule::r21);
        if (peer.progress.match() < leader.replication().first_own()) {
            violations_.add("R21.learner", node, [&] {
                return fmt::format(
                    "n{} makes n{} a voter of {}, which has confirmed {} of {} committed entries",
                    node, peer.member.id.value(), topics_.label(replica.partition()),
                    peer.progress.match().value(), replica.raft().commit().value());
            });
        }
    }
}

void MoveTargets::on(const LeaderReconfigured& event) {
    const auto& [node, leader, changed, now] = event;
    if (changed == nullptr) {
        return;
    }
    const broker::raft::Configuration& members = *changed;
    using broker::raft::ids_of;
    PartitionId const partition = leader.partition();
    if (members.joint()) {
        check_new_voters(node, leader, members);
    }
    if (!members.joint() || ids_of(members.voters) == ids_of(members.outgoing) ||
        ordered_.contains({node, partition, members.voters})) {
        return;
    }
    auto const heard = std::ranges::count_if(members.voters, [&](const broker::Member& voter) {
        Time const at = heard_at(node, voter.id);
        return voter.id.value() == node || (at != Time::never() && now - at <= timeout_);
    });
    violations_.checked(Rule::r21);
    if (2 * heard <= std::ssize(members.voters)) {
        violations_.add("R21.target", node, [&] {
            return fmt::format("n{} moves {} to {} voters, and has lately heard only {} of them",
                               node, topics_.label(partition), members.voters.size(), heard);
        });
    }
}

}  // namespace brokersim
