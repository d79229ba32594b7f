// CatchUpRule: L9, a follower that has returned catches up even while clients keep writing.
//
// Once leader and follower are healthy and connected, the follower must store everything that was
// committed until then, within a bound derived from the amount that the leader has to send. The
// deadline restarts when one of them fails, a link between them fails, or the leader changes. New
// writes do not extend it: a leader that compacts faster than it sends would never have a second
// copy of anything new. Time spent waiting for a disk does extend it, up to a limit for each entry
// that the follower has stored.
#pragma once

#include "sim/oracle/progress_watch.h"
#include "sim/world/host.h"
#include "sim/world/run_checks.h"
#include "sim/world/setting.h"

#include <cstdint>
#include <vector>

namespace brokersim {

class Cluster;

class CatchUpRule {
public:
    /// watch: must have sampled all hosts and links before each look(). window: how long a healthy
    /// quorum may take to commit one entry. round: the round trip from the leader to the follower's
    /// disk.
    CatchUpRule(const Setting& setting, RunChecks& checks, const Cluster& cluster,
                const ProgressWatch& watch, Duration window, Duration round);

    void look(broker::PartitionId partition);

private:
    /// The entry that a lagging follower must store, and since when it has been expected to.
    struct Task {
        Time since;
        broker::LogIndex target;
        broker::LogIndex stored;  // the follower's last stored index at `since`
        broker::Term term;
        std::uint32_t incarnation = 0;
        Time looked_at = since;
        Duration disk_time = {};  // time spent waiting for disks, as sampled by look()
        Duration delay = {};      // the largest delay that faults added on the link from the leader
    };

    [[nodiscard]] const Host* leader_of(broker::PartitionId partition) const;
    [[nodiscard]] bool can_follow(const Host& leader, const Host& host,
                                  const broker::Replica& leading) const;
    [[nodiscard]] Duration time_for(const Task& task, const broker::Replica& leading) const;
    /// Extra time for the round trips that raft.max_inflight_bytes forces. Linear in the number of
    /// entries to send.
    [[nodiscard]] Duration time_for_bytes(const Task& task, broker::PartitionId partition) const;
    [[nodiscard]] Duration time_for_disks(const Task& task, broker::LogIndex stored) const;

    Setting setting_;
    RunChecks& checks_;
    const Cluster& cluster_;
    const ProgressWatch& watch_;
    Duration window_;
    Duration round_;
    std::vector<Task> tasks_;  // by partition, then host
};

}  // namespace brokersim
