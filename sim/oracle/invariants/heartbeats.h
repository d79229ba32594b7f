// Heartbeats: a leader sends every member a message once per heartbeat interval. Checks L9.silent.
//
// Only a reply tells the leader that a follower is back, or that an append was lost. So a member
// that gets no message cannot catch up, however busy the leader is with the others. Pauses and late
// timers delay heartbeats legally: the rule looks only at steps in which the leader's timer fired.
#pragma once

#include "broker_core/broker/node.h"
#include "sim/oracle/invariants/checker.h"

#include <cstdint>
#include <vector>

namespace brokersim {

class Heartbeats : Checker {
public:
    Heartbeats(const Evidence& evidence, const broker::Tuning& tuning);

    void on(const LeaderTimerFired& event);
    void on(const AnyMessageSent& event) {
        leadership(event.node, event.partition).sent_at[event.message.to.value() - 1] = event.now;
    }

private:
    struct Leadership {
        Term term;
        LogIndex changed;           // the last change of members
        Time since;                 // both are the same
        Time timer_at;              // the step that the next one judges
        std::vector<Time> sent_at;  // by node - 1
    };

    Leadership& leadership(std::uint32_t node, PartitionId partition) {
        return leaderships_[partition.value() * topics_.brokers() + node - 1];
    }

    Duration interval_;
    std::vector<Leadership> leaderships_;
};

}  // namespace brokersim
