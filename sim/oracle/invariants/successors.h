// Successors: the leadership transfers of a broker. Checks R26.successor and R26.silent.
//
// A transfer ends when the successor has the whole log, and clients wait until then. So a leader
// that chooses for itself takes a follower that has it already, if there is one that it hears and
// whose disk has free space. A leader that abandons a transfer reports the reason.
#pragma once

#include "broker_core/broker/node.h"
#include "sim/oracle/invariants/checker.h"

#include <cstdint>
#include <map>
#include <utility>

namespace brokersim {

class Successors : Checker {
public:
    explicit Successors(const Evidence& evidence) : Checker{evidence} {}

    void on(const PartitionStepped& event) {
        const broker::Replica* const replica = event.broker.replica(event.partition);
        if (replica == nullptr || !replica->leads()) {
            return;
        }
        const auto& leader = std::get<broker::raft::Leader>(replica->raft().role());
        if (leader.transfer() || !open_.empty()) {
            follow_transfer(event.node, event.broker, *replica, leader);
        }
    }
    void on(const ProcessEnded& event);

private:
    struct Transfer {
        Term term;
        Time deadline;
    };

    void follow_transfer(std::uint32_t node, const broker::Node& state,
                         const broker::Replica& replica, const broker::raft::Leader& leader);
    void check_reported(std::uint32_t node, const broker::Node& state, PartitionId partition);
    void check(std::uint32_t node, const broker::Replica& replica,
               const broker::raft::Leader& leader);

    std::map<std::pair<std::uint32_t, PartitionId>, Transfer> open_;
};

}  // namespace brokersim
