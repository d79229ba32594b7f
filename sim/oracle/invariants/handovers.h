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

class Handovers : Checker {
public:
    explicit Handovers(const Evidence& evidence) : Checker{evidence} {}

    void on(const StepBegan& event) {
        const auto& [node, state] = event;
        if (!owed_.empty()) {
            check_told(node);
        }
        if (state.state() != broker::NodeState::running) {
            check_offered(node, state);
        }
    }
    void on(const LeaderStepped& event) {
        const auto& [node, leader] = event;
        if (std::get<broker::raft::Leader>(leader.raft().role()).transfer() || !leaving_.empty()) {
            follow(node, leader);
        }
    }
    void on(const LeaderReconfigured& event);
    void on(const SteppedDown& event);
    void on(const MessageSent<MessageKind::timeout_now>& event) {
        owed_.erase({event.node, event.partition});
    }
    void on(const MessageHandled<MessageKind::timeout_now>& event);
    void on(const ProcessEnded& event);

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
