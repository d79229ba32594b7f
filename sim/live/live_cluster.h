// LiveCluster: answers what faults, targets and triggers ask about real brokers and partitions.
#pragma once

#include "sim/clients/setting.h"
#include "sim/faults/cluster_view.h"
#include "sim/live/leader_watch.h"
#include "sim/live/live_hosts.h"
#include "sim/live/vanish_watch.h"

#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

namespace brokersim {

class FaultEngine;

class LiveCluster final : public ClusterView {
public:
    /// events: receives leader changes. has_requests: returns whether any client waits for a
    /// response.
    LiveCluster(const Setting& setting, const LiveHosts& hosts, std::vector<LiveEvent>& events,
                FaultEngine& faults, std::function<bool()> has_requests);

    /// Copies the watch's latest leaders and replicas, and reports leader changes.
    void look(const LeaderWatch& leaders);
    void look(const VanishWatch& watch);
    [[nodiscard]] bool has_vanished(std::uint32_t partition) const { return vanished_[partition]; }
    [[nodiscard]] bool has_any_vanished() const;
    /// How often the leadership of a partition has moved to another broker.
    [[nodiscard]] std::uint64_t leader_changes() const { return leader_changes_; }
    /// A partition that exists and has no leader, if there is one.
    [[nodiscard]] std::optional<broker::PartitionId> leaderless() const;
    [[nodiscard]] bool all_serve() const;
    [[nodiscard]] bool all_down() const;

    // ClusterView
    [[nodiscard]] std::uint32_t brokers() const override {
        return static_cast<std::uint32_t>(hosts_.size());
    }
    [[nodiscard]] bool is_up(std::uint32_t host) const override {
        return hosts_[host].state == LiveHost::State::up;
    }
    [[nodiscard]] bool is_running(std::uint32_t host) const override {
        return hosts_[host].state != LiveHost::State::down;
    }
    [[nodiscard]] bool is_serving(std::uint32_t host) const override {
        return hosts_[host].serves();
    }
    [[nodiscard]] bool is_failed(std::uint32_t host) const override { return hosts_[host].failed; }
    [[nodiscard]] std::uint32_t incarnation(std::uint32_t host) const override {
        return hosts_[host].incarnation;
    }
    [[nodiscard]] const Activity& activity(std::uint32_t host) const override {
        return hosts_[host].activity;
    }
    [[nodiscard]] std::uint64_t disk_activity(std::uint32_t host) const override;
    [[nodiscard]] std::uint64_t disk_completions(std::uint32_t host) const override;
    [[nodiscard]] std::uint32_t in_flight(std::uint32_t host, std::uint32_t kinds) const override;
    [[nodiscard]] std::uint32_t partitions() const override {
        return static_cast<std::uint32_t>(holders_.size());
    }
    [[nodiscard]] std::optional<std::uint32_t> leader_of(std::uint32_t partition) const override;
    [[nodiscard]] std::vector<std::uint32_t> voters_of(std::uint32_t partition) const override;
    [[nodiscard]] const std::vector<broker::BrokerId>& replicas_of(
        std::uint32_t partition) const override;
    [[nodiscard]] std::vector<std::uint32_t> hosts_in_role(TargetKind role,
                                                           std::uint32_t partition) const override;
    [[nodiscard]] std::optional<PartitionView> partition_view(
        std::uint32_t partition) const override;
    [[nodiscard]] broker::Member member(std::uint32_t host) const override;
    /// No machine of a live run loses its disk.
    [[nodiscard]] bool has_new_disk(std::uint32_t) const override { return false; }
    [[nodiscard]] bool may_hold(std::uint32_t host, std::uint32_t partition) const override {
        return host < brokers() && partition < partitions();
    }
    [[nodiscard]] std::optional<ReplicaSet> newest_members(std::uint32_t partition) const override;
    [[nodiscard]] Duration largest_election_timeout() const override;

private:
    Setting setting_;
    const LiveHosts& hosts_;
    std::vector<LiveEvent>& events_;
    FaultEngine& faults_;
    std::function<bool()> has_requests_;
    // The following vectors are indexed by partition.
    std::vector<PartitionHolders> holders_;
    /// The last known leader of each partition, kept while the partition has none.
    std::vector<std::optional<std::uint32_t>> last_leaders_;
    std::vector<bool> vanished_;
    std::uint64_t leader_changes_ = 0;
};

}  // namespace brokersim
