// Follows each leaving leader until its successor campaigns.
#include "sim/oracle/invariants/handovers.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {

using broker::raft::Leader;
using broker::raft::Peer;

void Handovers::on(const LeaderReconfigured& event) {
    if (event.members != nullptr && !event.leader.raft().membership().is_voter()) {
        leaving_.try_emplace({event.node, event.leader.partition()});
    }
}

void Handovers::follow(std::uint32_t node, const broker::Replica& replica) {
    const broker::raft::Raft& raft = replica.raft();
    const auto& leader = std::get<Leader>(raft.role());
    if (!leader.transfer() && raft.membership().is_voter()) {
        leaving_.erase({node, replica.partition()});
        return;
    }
    Leaving now{.term = raft.term(), .all_could_lead = !leader.transfer()};
    for (const Peer& peer : leader.peers()) {
        if (leader.transfer() && peer.member == leader.transfer()->to) {
            now.has_ready_target = peer.progress.match() == raft.log().last_index();
        }
        if (raft.configuration().is_voter(peer.member)) {
            now.all_could_lead =
                now.all_could_lead && peer.contact.may_lead && peer.contact.heard_lately();
        }
    }
    // Each transfer sends one timeout_now, also if a change of members appends a further entry.
    Leaving& before = leaving_[{node, replica.partition()}];
    if (leader.transfer() && before.has_ready_target) {
        return;
    }
    before = now;
    if (now.has_ready_target) {
        expect_timeout_now(node, replica);
    }
}

void Handovers::on(const SteppedDown& event) {
    const auto& [node, replica, cause] = event;
    auto const leaving = leaving_.extract({node, replica.partition()});
    const auto* const datagram = std::get_if<broker::DatagramReceived>(&cause);
    if (leaving.empty() || datagram == nullptr ||
        datagram->bytes.size() <= broker::datagram_header_bytes) {
        return;
    }
    // The reply has committed its removal. Unlike that to a heartbeat, it declines no leadership.
    auto const kind =
        static_cast<broker::raft::MessageKind>(datagram->bytes[broker::datagram_header_bytes]);
    const broker::raft::Raft& raft = replica.raft();
    if (kind == broker::raft::MessageKind::append_reply && leaving.mapped().all_could_lead &&
        leaving.mapped().term == raft.term() && raft.anchor() == raft.log().last_index()) {
        expect_timeout_now(node, replica);
    }
}

void Handovers::expect_timeout_now(std::uint32_t node, const broker::Replica& replica) {
    // Otherwise the log holds the message back.
    if (replica.wal().hard_state().is_current_durable()) {
        violations_.checked(Rule::r26);
        owed_.emplace(node, replica.partition());
    }
}

void Handovers::check_told(std::uint32_t node) {
    auto const owed = owed_.lower_bound({node, PartitionId{}});
    if (owed == owed_.end() || owed->first != node) {
        return;
    }
    violations_.add("R26.untold", node, [&] {
        return fmt::format(
            "n{} gives up {} and tells no voter to campaign, though one stores its whole log", node,
            topics_.label(owed->second));
    });
    owed_.erase(owed);
}

void Handovers::check_offered(std::uint32_t node, const broker::Node& state) {
    bool const is_due =
        state.state() == broker::NodeState::handover || state.state() == broker::NodeState::syncing;
    if (!is_due || !offered_.insert(node).second) {
        return;
    }
    for (const broker::PartitionInfo& info : topics_.partitions()) {
        const broker::Replica* const replica = state.replica(info.id);
        if (replica == nullptr || !replica->leads() || replica->records().ending()) {
            continue;
        }
        const broker::raft::Configuration& members = replica->raft().configuration();
        const auto& leader = std::get<Leader>(replica->raft().role());
        auto const heard = std::ranges::find_if(leader.peers(), [&](const Peer& peer) {
            return members.is_voter(peer.member) && peer.contact.heard_lately();
        });
        violations_.checked(Rule::r26);
        bool const waits = leader.transfer() && state.state() == broker::NodeState::handover;
        if (!waits && !members.joint() && heard != leader.peers().end()) {
            violations_.add("R26.unoffered", node, [&] {
                return fmt::format("n{} stops without handing {} over, though it hears n{}", node,
                                   topics_.label(info.id), heard->member.id.value());
            });
        }
    }
}

void Handovers::on(const MessageHandled<MessageKind::timeout_now>& event) {
    const auto& [node, replica, received, now] = event;
    const broker::raft::Message& order = received.message;
    if (order.to.value() != node || order.to_disk != truth_.disk_of(node) ||
        logs_.has_ended(replica.partition())) {
        return;
    }
    const broker::raft::Raft& raft = replica.raft();
    violations_.checked(Rule::r26);
    if (raft.term() == order.term && raft.leader() == order.from && raft.membership().is_voter() &&
        raft.ballot().can_vote() && raft.stable() == raft.log().last_index()) {
        violations_.add("R26.ignored", node, [&] {
            return fmt::format("n{} does not campaign for {}, though its leader n{} tells it to",
                               node, topics_.label(replica.partition()), order.from.value());
        });
    }
}

void Handovers::on(const ProcessEnded& event) {
    std::uint32_t const node = event.node;
    std::erase_if(leaving_, [node](const auto& each) { return each.first.first == node; });
    std::erase_if(owed_, [node](const Key& key) { return key.first == node; });
    offered_.erase(node);
}

}  // namespace brokersim
