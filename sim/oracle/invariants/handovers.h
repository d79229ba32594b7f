// Handovers: a leader that leaves on purpose spares its clients an election timeout (Raft thesis
// 3.10). successors.h checks whom it chooses.
//
//   R26.unoffered  a stopping leader hears another voter, and waits for no transfer
//   R26.untold     a successor stores the whole log, and the leader sends it no timeout_now
//   R26.ignored    a voter that could campaign receives timeout_now, and does not
#pragma once

#include "sim/oracle/invariants/checker.h"

#include <cstdint>
#include <map>
#include <set>
#include <utility>

namespace brokersim {

/// Nodes are numbered from 1.
class Handovers : Checker {
public:
    explicit Handovers(const Evidence& evidence) : Checker{evidence} {}

    /// Before the other calls for a step. The messages of the node's earlier steps have left.
    void begin_step(std::uint32_t node, const broker::Node& state) {
        if (!owed_.empty()) {
            check_told(node);
        }
        if (state.state() != broker::NodeState::running) {
            check_offered(node, state);
        }
    }
    void on_leader_step(std::uint32_t node, const broker::Replica& leader) {
        if (std::get<broker::raft::Leader>(leader.raft().role()).transfer() || !leaving_.empty()) {
            follow(node, leader);
        }
    }
    /// The leader has appended a configuration.
    void on_reconfigured(std::uint32_t node, const broker::Replica& leader);
    void on_stepped_down(std::uint32_t node, const broker::Replica& replica,
                         const broker::Event& event);
    void on_timeout_now_sent(std::uint32_t node, PartitionId partition) {
        owed_.erase({node, partition});
    }
    /// The replica, which does not lead, has handled this timeout_now.
    void on_timeout_now(std::uint32_t node, const broker::Replica& replica,
                        const broker::raft::Message& order);
    void on_down(std::uint32_t node);

private:
    using Key = std::pair<std::uint32_t, PartitionId>;
    /// A leader that transfers its leadership or has removed itself, after its last step.
    struct Leaving {
        Term term;
        bool has_ready_target = false;  // of its transfer
        bool all_could_lead = false;    // the other voters, and no transfer is open
    };

    void follow(std::uint32_t node, const broker::Replica& replica);
    void expect_timeout_now(std::uint32_t node, const broker::Replica& replica);
    void check_told(std::uint32_t node);
    void check_offered(std::uint32_t node, const broker::Node& state);

    std::map<Key, Leaving> leaving_;
    std::set<Key> owed_;               // a timeout_now, by the end of the step
    std::set<std::uint32_t> offered_;  // nodes whose stop has reached its handover
};

}  // namespace brokersim
