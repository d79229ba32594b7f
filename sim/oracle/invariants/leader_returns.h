// LeaderReturns: L10, a leader hands over to the preferred replica.
//
// The rule counts by the clock of the leader and by what it knows: in every step for a while, the
// preferred replica was another one, in sync, with free space, and not about to stop. The limit is
// the longest wait that the broker's earlier transfers allow (HandBack). To begin a transfer is
// enough: messages may be lost, and the successor may fail meanwhile.
#pragma once

#include "broker_core/broker/hand_back.h"
#include "sim/oracle/invariants/checker.h"
#include "sim/oracle/invariants/per_replica.h"
#include "sim/oracle/progress_watch.h"

#include <cstdint>
#include <vector>

namespace brokersim {

class LeaderReturns : Checker {
public:
    LeaderReturns(const Evidence& evidence, const broker::Tuning& tuning);

    void on(const PartitionStepped& event) {
        if (after_ != Duration{}) {
            look_at(event);
        }
    }
    /// should: the leadership should go to the preferred replica.
    /// transfers: to preferred replicas, since the node started.
    void look(std::uint32_t node, PartitionId partition, bool should, Time now,
              std::uint64_t transfers);
    void on(const ProcessEnded& event);

private:
    void look_at(const PartitionStepped& event);
    [[nodiscard]] Duration limit_after(std::uint64_t transfers) const;
    [[nodiscard]] bool should_return(const broker::Replica& replica) const;

    Duration after_;  // 0: leaderships stay where they are
    Duration longest_wait_;
    Duration step_;  // a leader makes a step in far less
    PerReplica<Lasting> able_;
};

}  // namespace brokersim
