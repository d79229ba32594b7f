// SystemView: shows faults the nodes of a system by their facts.
#pragma once

#include "faults/engine/reach.h"
#include "sim/kernel/system_nodes.h"

#include <optional>
#include <vector>

namespace brokersim {

/// Each log of a system is a partition.
class SystemView final : public ClusterView {
public:
    SystemView(const SystemContext& run, SystemNodes& nodes);

    [[nodiscard]] std::uint32_t brokers() const override { return run_.config.brokers; }
    [[nodiscard]] bool is_up(std::uint32_t host) const override {
        return is_running(host) && !machine(host).running.stopping;
    }
    [[nodiscard]] bool is_running(std::uint32_t host) const override { return machine(host).up(); }
    [[nodiscard]] bool is_serving(std::uint32_t host) const override {
        return nodes_[host].life.is_serving;
    }
    [[nodiscard]] bool is_failed(std::uint32_t host) const override {
        return machine(host).broken();
    }
    [[nodiscard]] std::uint32_t incarnation(std::uint32_t host) const override {
        return machine(host).incarnation;
    }
    [[nodiscard]] const Activity& activity(std::uint32_t host) const override {
        return machine(host).activity;
    }
    [[nodiscard]] std::uint64_t disk_activity(std::uint32_t host) const override {
        return machine(host).disk->operations().submitted();
    }
    [[nodiscard]] std::uint64_t disk_completions(std::uint32_t host) const override {
        return machine(host).disk->operations().completed();
    }
    [[nodiscard]] std::uint32_t in_flight(std::uint32_t host, std::uint32_t kinds) const override;
    [[nodiscard]] std::uint32_t partitions() const override {
        return static_cast<std::uint32_t>(run_.logs.size());
    }
    [[nodiscard]] std::optional<std::uint32_t> leader_of(std::uint32_t partition) const override;
    [[nodiscard]] const std::vector<broker::BrokerId>& replicas_of(std::uint32_t) const override {
        return all_;
    }
    [[nodiscard]] std::vector<std::uint32_t> voters_of(std::uint32_t partition) const override;
    [[nodiscard]] std::vector<std::uint32_t> hosts_in_role(TargetKind role,
                                                           std::uint32_t partition) const override;
    [[nodiscard]] std::optional<PartitionView> partition_view(
        std::uint32_t partition) const override;
    [[nodiscard]] broker::Member member(std::uint32_t host) const override {
        return {broker::BrokerId{host + 1}, {}};
    }
    [[nodiscard]] bool has_new_disk(std::uint32_t) const override { return false; }
    [[nodiscard]] bool may_hold(std::uint32_t, std::uint32_t) const override { return true; }
    [[nodiscard]] std::optional<ReplicaSet> newest_members(std::uint32_t partition) const override;
    [[nodiscard]] Duration largest_election_timeout() const override {
        return Duration{run_.system.timeout.count()};
    }

private:
    [[nodiscard]] const Machine& machine(std::uint32_t host) const { return nodes_[host].host; }

    const SystemContext& run_;
    SystemNodes& nodes_;
    std::vector<broker::BrokerId> all_;
};

}  // namespace brokersim
