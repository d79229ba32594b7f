// Cluster: builds the hosts of a run, and answers the questions of faults about them.
#pragma once

#include "faults/engine/reach.h"
#include "sim/oracle/oracle.h"

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace brokersim {

class Cluster final : public ClusterView {
public:
    /// hosts: empty so far. faults: is told when a fault delays a disk operation.
    Cluster(Oracle& oracle, Hosts& hosts, FaultEngine& faults);

    [[nodiscard]] Hosts& hosts() { return hosts_; }
    [[nodiscard]] const Hosts& hosts() const { return hosts_; }
    [[nodiscard]] Host& operator[](std::uint32_t index) { return hosts_[index]; }
    [[nodiscard]] const Host& operator[](std::uint32_t index) const { return hosts_[index]; }

    // ClusterView
    [[nodiscard]] std::uint32_t brokers() const override { return oracle_.config.brokers; }
    [[nodiscard]] bool is_up(std::uint32_t host) const override {
        return hosts_[host].up() && !hosts_[host].running.stopping;
    }
    [[nodiscard]] bool is_running(std::uint32_t host) const override { return hosts_[host].up(); }
    [[nodiscard]] bool is_serving(std::uint32_t host) const override {
        return hosts_[host].up() && hosts_[host].node()->serving();
    }
    [[nodiscard]] bool is_failed(std::uint32_t host) const override {
        return hosts_[host].broken();
    }
    [[nodiscard]] std::uint32_t incarnation(std::uint32_t host) const override {
        return hosts_[host].incarnation;
    }
    [[nodiscard]] const Activity& activity(std::uint32_t host) const override {
        return hosts_[host].activity;
    }
    [[nodiscard]] std::uint64_t disk_activity(std::uint32_t host) const override {
        return hosts_[host].disk->operations().submitted();
    }
    [[nodiscard]] std::uint64_t disk_completions(std::uint32_t host) const override {
        return hosts_[host].disk->operations().completed();
    }
    [[nodiscard]] std::uint32_t in_flight(std::uint32_t host, std::uint32_t kinds) const override;
    [[nodiscard]] std::uint32_t partitions() const override {
        return static_cast<std::uint32_t>(oracle_.topics.partitions().size());
    }
    [[nodiscard]] std::optional<std::uint32_t> leader_of(std::uint32_t partition) const override {
        const Host* const leader = oracle_.leader_of(PartitionId{partition});
        return leader != nullptr ? std::optional{leader->index()} : std::nullopt;
    }
    [[nodiscard]] const std::vector<broker::BrokerId>& replicas_of(
        std::uint32_t partition) const override {
        return oracle_.topics.partition(broker::PartitionId{partition}).replicas;
    }
    [[nodiscard]] std::vector<std::uint32_t> voters_of(std::uint32_t partition) const override;
    [[nodiscard]] std::vector<std::uint32_t> hosts_in_role(TargetKind role,
                                                           std::uint32_t partition) const override;
    [[nodiscard]] std::optional<PartitionView> partition_view(
        std::uint32_t partition) const override;
    [[nodiscard]] bool has_new_disk(std::uint32_t host) const override {
        return hosts_[host].disks > 1;
    }
    [[nodiscard]] broker::Member member(std::uint32_t host) const override {
        return hosts_[host].member();
    }
    [[nodiscard]] bool may_hold(std::uint32_t host, std::uint32_t partition) const override;
    [[nodiscard]] std::optional<ReplicaSet> newest_members(std::uint32_t partition) const override;
    [[nodiscard]] Duration largest_election_timeout() const override;

private:
    /// The configuration of the most up-to-date replica, or the committed one if that is newer or
    /// no replica runs: a replica that fell behind may still use a configuration that was replaced.
    [[nodiscard]] const Configuration& newest_configuration(PartitionId partition) const;

    const Oracle& oracle_;
    Hosts& hosts_;
    /// Lets in_flight() skip its search. By host and kind of work: the last step after which no
    /// replica of the host had such work in flight.
    mutable std::vector<std::array<std::uint64_t, arm_on_count>> idle_after_;
};

/// Gauges of the nodes that are up, and counters over all incarnations.
broker::NodeMetrics metrics_of(const Hosts& hosts);

}  // namespace brokersim
