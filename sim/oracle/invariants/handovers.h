// Handovers: a leader that leaves on purpose spares its clients an election timeout (Raft thesis
// 3.10). successors.h checks the transfer itself.
//
//   R26.unoffered  a stopping leader hears another voter, and waits for no transfer
//   R26.untold     a successor stores the whole log, and the leader sends it no timeout_now
//   R26.ignored    a voter that could campaign receives timeout_now, and does not
#pragma once

#include "sim/oracle/datagram_partition.h"
#include "sim/oracle/invariants/checker.h"

#include <map>
#include <set>

namespace brokersim {

class Handovers : Checker {
public:
    using Checker::Checker;

    void on(const StepBegan& e) {
        if (auto const owed = owed_.lower_bound({e.node, {}});
            owed != owed_.end() && owed->first == e.node) {
            require("R26.untold", false, e.node,
                    "gives up {} and tells no voter to campaign, though one stores its whole log",
                    model_[owed->second].name);
            owed_.erase(owed);
        }
        broker::NodeState const state = e.broker.state();
        if ((state == broker::NodeState::handover || state == broker::NodeState::syncing) &&
            offered_.insert(e.node).second) {
            for (const PartitionModel& partition : model_.partitions) {
                const broker::Replica* const replica = e.broker.replica(partition.id);
                if (replica != nullptr && replica->leads() && !replica->records().ending()) {
                    check_offered({{e.node, partition, e.now}, e.broker, *replica});
                }
            }
        }
    }

    void on(const LeaderStepped& e) {
        const auto& transfer = e.leader().transfer();
        if (!transfer && e.raft().membership().is_voter()) {
            leaving_[e] = {};
            return;
        }
        Leaving now{.term = e.raft().term(), .all_could_lead = !transfer};
        for (const broker::raft::Peer& peer : e.leader().peers()) {
            now.has_ready_target |= transfer && peer.member == transfer->to &&
                                    peer.contact.confirmed_round >= transfer->round &&
                                    peer.progress.match() == e.raft().log().last_index();
            now.all_could_lead &= !e.raft().configuration().is_voter(peer.member) ||
                                  (peer.contact.may_lead && peer.contact.heard_lately());
        }
        // Each transfer sends one timeout_now, also if a change of members appends a further entry.
        if (!transfer || !leaving_[e].has_ready_target) {
            leaving_[e] = now;
            expect_timeout_now(e, now.has_ready_target);
        }
    }

    /// A reply has committed its removal. Unlike that to a heartbeat, it declines no leadership.
    void on(const SteppedDown& e) {
        Leaving const leaving = std::exchange(leaving_[e], {});
        const auto* const datagram = std::get_if<broker::DatagramReceived>(&e.cause);
        expect_timeout_now(e, datagram != nullptr && leaving.all_could_lead &&
                                  datagram_kind(datagram->bytes) == MessageKind::append_reply &&
                                  leaving.term == e.raft().term() &&
                                  e.raft().anchor() == e.raft().log().last_index());
    }

    void on(const MessageSent<MessageKind::timeout_now>& e) { owed_.erase({e.node, e.model.id}); }

    void on(const MessageHandled<MessageKind::timeout_now>& e) {
        const broker::raft::Raft& raft = e.raft();
        bool const could_campaign =
            member(e.node) == broker::Member{e.message.to, e.message.to_disk} &&
            raft.term() == e.message.term && raft.leader() == e.message.from &&
            raft.membership().is_voter() && raft.ballot().can_vote() &&
            raft.stable() == raft.log().last_index();
        require("R26.ignored", !could_campaign, e.node,
                "does not campaign for {}, though its leader {} tells it to", e.model.name,
                e.message.from);
    }

    void on(const ProcessEnded& e) {
        leaving_.reset(e.node);
        std::erase_if(owed_, [&](const auto& owed) { return owed.first == e.node; });
        offered_.erase(e.node);
    }

private:
    /// A leader that transfers its leadership or has removed itself, after its last step.
    struct Leaving {
        Term term;
        bool has_ready_target = false;  // of its transfer
        bool all_could_lead = false;    // the other voters, and no transfer is open
    };

    /// The log holds a message back until its term is durable.
    void expect_timeout_now(const AtReplica& e, bool is_due) {
        if (is_due && e.replica.wal().hard_state().is_current_durable()) {
            owed_.emplace(e.node, e.model.id);
        }
    }

    void check_offered(const AtReplica& e) {
        const Configuration& members = e.raft().configuration();
        bool const hears_voter = std::ranges::any_of(e.leader().peers(), [&](const auto& peer) {
            return members.is_voter(peer.member) && peer.contact.heard_lately();
        });
        bool const waits = e.leader().transfer() && e.broker.state() == broker::NodeState::handover;
        require("R26.unoffered", waits || members.joint() || !hears_voter, e.node,
                "stops without handing {} over, though it hears another voter", e.model.name);
    }

    PerReplica<Leaving> leaving_{topics_};
    std::set<std::pair<std::uint32_t, PartitionId>> owed_;  // a timeout_now, by the end of the step
    std::set<std::uint32_t> offered_;  // nodes whose stop has reached its handover
};

}  // namespace brokersim
