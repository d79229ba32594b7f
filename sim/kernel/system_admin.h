// SystemAdmin: asks the leader of a system to hand over, or to change its members.
#pragma once

#include "faults/engine/reach.h"
#include "sim/kernel/system_nodes.h"

namespace brokersim {

/// No fault creates or deletes a log of a system.
class SystemAdmin final : public TopicControl {
public:
    SystemAdmin(const SystemContext& run, SystemNodes& nodes);

    /// Call when a node has become the leader.
    void on_leader(std::uint32_t host, sys::LogId log);

    [[nodiscard]] const std::vector<std::uint32_t>& existing_partitions() const override {
        return partitions_;
    }
    [[nodiscard]] std::vector<std::uint32_t> existing_topics() const override;
    [[nodiscard]] std::vector<std::uint32_t> partitions_of(std::uint32_t topic) const override;
    bool administrate(const broker::AdminRequested& request) override;

private:
    const SystemContext& run_;
    SystemNodes& nodes_;
    std::vector<std::uint32_t> partitions_;
    /// By log: the target of the last transfer that a leader has accepted.
    std::vector<std::optional<std::uint32_t>> successors_;
};

}  // namespace brokersim
