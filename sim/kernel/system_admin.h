// SystemAdmin: asks the leader of a system to hand over, or to change its members.
#pragma once

#include "sim/faults/topic_control.h"
#include "sim/kernel/system_nodes.h"

namespace brokersim {

/// A system has one log, which no fault creates or deletes.
class SystemAdmin final : public TopicControl {
public:
    SystemAdmin(const SystemContext& run, SystemNodes& nodes) : run_{run}, nodes_{nodes} {}

    /// Call when a node has become the leader.
    void on_leader(std::uint32_t host);

    [[nodiscard]] const std::vector<std::uint32_t>& existing_partitions() const override {
        return partitions_;
    }
    [[nodiscard]] std::vector<std::uint32_t> existing_topics() const override { return {0}; }
    [[nodiscard]] std::vector<std::uint32_t> partitions_of(std::uint32_t) const override {
        return partitions_;
    }
    [[nodiscard]] std::optional<std::uint32_t> topic_named(std::string_view) const override {
        return std::nullopt;
    }
    bool create_partition(std::uint32_t, std::uint32_t, std::uint32_t) override { return false; }
    bool administrate(const broker::AdminRequested& request) override;
    bool force_members(std::uint32_t, std::uint32_t, const broker::ForceMembers&,
                       std::uint32_t) override {
        return false;
    }

private:
    const SystemContext& run_;
    SystemNodes& nodes_;
    std::vector<std::uint32_t> partitions_ = {0};
    std::optional<std::uint32_t> successor_;  // of the last transfer that a leader has accepted
};

}  // namespace brokersim
