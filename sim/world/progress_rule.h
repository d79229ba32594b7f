// ProgressRule: L6, a healthy majority keeps committing during faults.
//
// It looks at the cluster many times in a window and feeds ProgressWatch, which remembers what held
// throughout. A partition that commits nothing for a whole window, while a quorum of its voters was
// healthy and connected, violates the rule.
#pragma once

#include "sim/oracle/progress_watch.h"
#include "sim/world/catch_up_rule.h"
#include "sim/world/full_disk_rule.h"
#include "sim/world/host.h"
#include "sim/world/run_checks.h"
#include "sim/world/setting.h"
#include "sim/world/shutdown_rule.h"
#include "sim/world/stall_rule.h"

#include <cstdint>
#include <optional>
#include <vector>

namespace brokersim {

class Cluster;
class TopicLives;

class ProgressRule {
public:
    ProgressRule(const Setting& setting, RunChecks& checks, const Cluster& cluster,
                 const TopicLives& lives);

    [[nodiscard]] bool due() const { return watch_.due(setting_.now()); }
    void look();
    /// An administrator interferes with the partition: its window begins anew.
    void disturb(broker::PartitionId partition) { watch_.disturb(partition.value()); }
    /// Up and serving, and no fault slows or stops its machine, disk or clocks.
    [[nodiscard]] bool is_healthy(const Host& host) const;
    /// Whole windows in which the rule applied to some partition.
    [[nodiscard]] std::uint64_t windows() const { return watch_.windows(); }

private:
    /// As is_healthy(), but its disk may be at its capacity, and a log under repair.
    [[nodiscard]] bool is_free_of_faults(const Host& host) const;
    /// Requires that the watch has just looked at all links.
    void look_at_full_disks();
    using Configurations = std::vector<const broker::raft::Configuration*>;
    /// Whether the hosts in `set`, one bit each, are now enough to elect a leader and to commit: in
    /// the configurations of the cluster, and in that of their own most advanced log.
    [[nodiscard]] bool is_quorum(broker::PartitionId partition, std::uint32_t set,
                                 const Configurations& of_cluster) const;
    /// Tells the watch which sets of hosts are no quorum.
    void look_at_quorums(broker::PartitionId partition);
    /// Whether some hosts had to make progress with the partition by themselves for a whole window.
    /// If so, returns the least by which delays between them extend that window.
    [[nodiscard]] std::optional<Duration> able_quorum(broker::PartitionId partition) const;
    [[nodiscard]] ProgressWatch::View view_of(broker::PartitionId partition);

    Setting setting_;
    RunChecks& checks_;
    const Cluster& cluster_;
    const TopicLives& lives_;
    ProgressWatch watch_;
    StallRule stalls_;
    CatchUpRule catch_ups_;
    ShutdownRule shutdowns_;
    FullDiskRule full_disks_;
    std::vector<std::uint64_t> refusals_;   // by host: for lack of space, up to the last look
    std::vector<broker::LogIndex> stored_;  // by partition, then host: at the last look
};

}  // namespace brokersim
