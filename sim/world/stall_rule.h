// StallRule: L7, a leader whose own disk has stalled gives up its leadership.
//
// Heartbeats need no disk, so a leader that stores nothing could otherwise keep a healthy majority
// from electing another one for as long as its disk is stalled. The rule applies while a quorum of
// the other voters has stored the entry that the leader's disk lacks, and these voters are healthy
// and connected to the leader. The cause of the stall does not matter. If the other disks have
// stalled, too, no other leader could do better.
#pragma once

#include "sim/clients/setting.h"
#include "sim/oracle/stall_watch.h"
#include "sim/world/host.h"
#include "sim/world/run_checks.h"

namespace brokersim {

class Cluster;

class StallRule {
public:
    /// watch: must have sampled all hosts and links before each look(). window: how long a stalled
    /// leader may keep its leadership.
    StallRule(const Setting& setting, RunChecks& checks, const Cluster& cluster,
              const ProgressWatch& watch, Duration window);

    void look(broker::PartitionId partition);

private:
    [[nodiscard]] bool should_leave(const Host& leader, const broker::Replica& replica);

    Setting setting_;
    RunChecks& checks_;
    const Cluster& cluster_;
    const ProgressWatch& watch_;
    StallWatch stalls_;
    Duration window_;
};

}  // namespace brokersim
