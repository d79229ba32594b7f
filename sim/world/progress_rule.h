// ProgressRule: L6, a healthy majority keeps committing during faults.
//
// It samples the cluster many times per window and feeds ProgressWatch, which remembers which
// conditions held throughout. A partition violates the rule if it commits nothing for a whole
// window while a quorum of its voters is healthy and connected.
#pragma once

#include "sim/clients/setting.h"
#include "sim/oracle/progress_watch.h"
#include "sim/world/catch_up_rule.h"
#include "sim/world/full_disk_rule.h"
#include "sim/world/host.h"
#include "sim/world/run_checks.h"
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
    /// Restarts the time in which the partition must make progress, because an admin request may
    /// interrupt it.
    void disturb(broker::PartitionId partition) { watch_.disturb(partition.value()); }
    /// Whether the host is up and serving, has disk space and its vote, and no fault affects its
    /// CPU, disk or clocks.
    [[nodiscard]] bool is_healthy(const Host& host) const;
    /// The number of complete time windows in which the rule applied to some partition.
    [[nodiscard]] std::uint64_t windows() const { return watch_.windows(); }

private:
    /// Like is_healthy(), but the disk may be full and a log may be under repair.
    [[nodiscard]] bool is_free_of_faults(const Host& host) const;
    /// Runs FullDiskRule. Requires that the watch has just sampled all links.
    void look_at_full_disks();
    using Configurations = std::vector<const broker::raft::Configuration*>;
    /// Whether the hosts in the bit mask `set` can elect a leader and commit: they must be a quorum
    /// in each of the cluster's configurations, and in that of their own most up-to-date log.
    [[nodiscard]] bool is_quorum(broker::PartitionId partition, std::uint32_t set,
                                 const Configurations& of_cluster) const;
    /// Tells the ProgressWatch which sets of hosts are not a quorum of the partition.
    void look_at_quorums(broker::PartitionId partition);
    /// If some quorum was healthy and connected for a whole window, returns the least time by which
    /// link delays within such a quorum extend the window. Otherwise nullopt: L6 does not apply.
    [[nodiscard]] std::optional<Duration> healthy_quorum_extension(
        broker::PartitionId partition) const;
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
    std::vector<std::uint64_t> refusals_;  // by host: ENOSPC count at the last look()
    /// By partition, then host: stored index at the last look().
    std::vector<broker::LogIndex> stored_;
};

}  // namespace brokersim
