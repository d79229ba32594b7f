// Looks at each transfer in the steps that begin and end it.
#include "sim/oracle/invariants/successors.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {

using broker::raft::Leader;
using broker::raft::Peer;

void Successors::follow_transfer(std::uint32_t node, const broker::Node& state,
                                 const broker::Replica& replica, const Leader& leader) {
    PartitionId const partition = replica.partition();
    Term const term = replica.raft().term();
    if (auto const open = open_.find({node, partition}); open != open_.end()) {
        if (open->second.term == term) {
            if (leader.transfer() && leader.transfer()->deadline == open->second.deadline) {
                return;
            }
            check_reported(node, state, partition);
        }
        open_.erase(open);
    }
    if (leader.transfer()) {
        open_[{node, partition}] = Transfer{term, leader.transfer()->deadline};
        // In other states an administrator may have chosen the successor.
        if (state.state() == broker::NodeState::handover) {
            check(node, replica, leader);
        }
    }
}

void Successors::on(const ProcessEnded& event) {
    std::erase_if(open_, [&](const auto& each) { return each.first.first == event.node; });
}

void Successors::check_reported(std::uint32_t node, const broker::Node& state,
                                PartitionId partition) {
    violations_.checked(Rule::r26);
    if (std::none_of(state.facts().begin(), state.facts().end(), [&](const broker::Fact& fact) {
            return fact.kind == broker::FactKind::transfer_failed && fact.partition == partition &&
                   fact.reason != nullptr;
        })) {
        violations_.add("R26.silent", node, [&] {
            return fmt::format("n{} abandons the transfer of {} and reports no reason", node,
                               topics_.label(partition));
        });
    }
}

void Successors::check(std::uint32_t node, const broker::Replica& replica, const Leader& leader) {
    broker::LogIndex const last = replica.raft().log().last_index();
    const std::vector<broker::Member>& voters = replica.raft().configuration().voters;
    auto const is_ready = [&](const Peer& peer) {
        return peer.progress.match() == last && peer.contact.may_lead &&
               peer.contact.heard_lately() &&
               std::find(voters.begin(), voters.end(), peer.member) != voters.end();
    };
    auto const chosen =
        std::find_if(leader.peers().begin(), leader.peers().end(),
                     [&](const Peer& peer) { return peer.member == leader.transfer()->to; });
    violations_.checked(Rule::r26);
    bool const is_wrong = chosen != leader.peers().end() && !is_ready(*chosen) &&
                          std::any_of(leader.peers().begin(), leader.peers().end(), is_ready);
    if (is_wrong) {
        violations_.add("R26.successor", node, [&] {
            return fmt::format(
                "n{} stops and offers {} to n{}, which has its log to {} of {}, though another "
                "voter has all of it",
                node, topics_.label(replica.partition()), chosen->member.id.value(),
                chosen->progress.match().value(), last.value());
        });
    }
}

}  // namespace brokersim
