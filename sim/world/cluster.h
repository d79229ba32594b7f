// Cluster: owns the hosts of a run, and answers queries about them and their replicas.
#pragma once

#include "sim/clients/setting.h"
#include "sim/faults/cluster_view.h"
#include "sim/world/host.h"
#include "sim/world/past_roles.h"
#include "sim/world/run_checks.h"

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace brokersim {

class Cluster final : public ClusterView {
public:
    /// faults: is told when a fault takes effect by delaying a disk operation.
    Cluster(const Setting& setting, RunChecks& checks, FaultEngine& faults);

    [[nodiscard]] Hosts& hosts() { return hosts_; }
    [[nodiscard]] const Hosts& hosts() const { return hosts_; }
    [[nodiscard]] Host& operator[](std::uint32_t index) { return hosts_[index]; }
    [[nodiscard]] const Host& operator[](std::uint32_t index) const { return hosts_[index]; }

    // ClusterView
    [[nodiscard]] std::uint32_t brokers() const override { return setting_.config.brokers; }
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
        return static_cast<std::uint32_t>(setting_.topics.partitions().size());
    }
    [[nodiscard]] std::optional<std::uint32_t> leader_of(std::uint32_t partition) const override;
    [[nodiscard]] const std::vector<broker::BrokerId>& replicas_of(
        std::uint32_t partition) const override {
        return setting_.topics.partition(broker::PartitionId{partition}).replicas;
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
        return broker::Member{broker::BrokerId{host + 1}, hosts_[host].disk_uuid};
    }
    [[nodiscard]] bool may_hold(std::uint32_t host, std::uint32_t partition) const override;
    [[nodiscard]] std::optional<ReplicaSet> newest_members(std::uint32_t partition) const override;
    [[nodiscard]] Duration largest_election_timeout() const override;

    /// The Raft configurations of a partition: the latest committed one (with `former`, all earlier
    /// ones too), and that of the running replica with the most up-to-date log. The pointers are
    /// valid until the next event.
    [[nodiscard]] std::vector<const broker::raft::Configuration*> configurations_of(
        broker::PartitionId partition, bool former) const;
    /// Whether the broker withholds its vote in the partition because damage took entries from its
    /// log that the other replicas have not given back yet.
    [[nodiscard]] bool withholds_vote(const Host& host, broker::PartitionId partition) const;
    /// Whether the broker withholds its vote in any partition.
    [[nodiscard]] bool withholds_vote(const Host& host) const;
    [[nodiscard]] PastRoles& past_roles() { return past_roles_; }

private:
    Setting setting_;
    RunChecks& checks_;
    Hosts hosts_;
    PastRoles past_roles_;
    /// Lets in_flight() skip its search. By host and kind of work: the last step after which no
    /// replica of the host had such work in flight.
    mutable std::vector<std::array<std::uint64_t, arm_on_count>> idle_after_;
};

/// The probe counts of every incarnation of every node, by node, then by incarnation.
std::vector<NodeLife> lives_of(const Hosts& hosts);
/// Gauges of the nodes that are up, and counters over all incarnations.
broker::NodeMetrics metrics_of(const Hosts& hosts);

/// The running replica with the most up-to-date log on the hosts in the bit mask `among`; nullptr
/// if none of them serves the partition.
[[nodiscard]] const broker::raft::Raft* furthest_replica(const Hosts& hosts,
                                                         broker::PartitionId partition,
                                                         std::uint32_t among = UINT32_MAX);

}  // namespace brokersim
