// CatchUpRule: L9, a follower that is back gets in sync while clients write.
//
// Once leader and follower are healthy and connected, the follower must store everything that was
// committed until then, within a bound derived from what the leader has to send. The bound begins
// anew when one of them fails, a link between them does, or the leader changes. What clients write
// meanwhile excuses nothing: a leader that compacts faster than it sends would never have a second
// copy of anything new. The time that the two spend waiting for their disks does not count, as far
// as the follower stores entries for it.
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
    /// watch: has just looked at all hosts and links. window: how long a healthy quorum may take
    /// for one entry. round: from the leader to the follower's disk and back.
    CatchUpRule(const Setting& setting, RunChecks& checks, const Cluster& cluster,
                const ProgressWatch& watch, Duration window, Duration round);

    void look(broker::PartitionId partition);

private:
    /// The entry that a follower must store, and when its deadline began.
    struct Task {
        Time since;
        broker::LogIndex target;
        broker::LogIndex stored;  // when it began
        broker::Term term;
        std::uint32_t incarnation = 0;
        Time looked_at = since;
        Duration disk_time = {};  // sampled at each look
        Duration delay = {};      // the most that faults added to a message of its link
    };

    [[nodiscard]] const Host* leader_of(broker::PartitionId partition) const;
    [[nodiscard]] bool can_follow(const Host& leader, const Host& host,
                                  const broker::Replica& leading) const;
    [[nodiscard]] Duration time_for(const Task& task, const broker::Replica& leading) const;
    /// The further rounds that raft.max_inflight_bytes forces. It visits each entry of the task.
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
