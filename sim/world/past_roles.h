// PastRoles: which hosts led a partition, and which one completed its last commit.
#pragma once

#include "sim/world/host.h"

#include <cstdint>
#include <optional>
#include <vector>

namespace brokersim {

class PastRoles {
public:
    struct OfPartition {
        std::optional<std::uint32_t> tiebreaker;  // its message, or disk, completed the last commit
        std::optional<std::uint32_t> last_leader;
        std::optional<std::uint32_t> former_leader;  // before that one
        broker::Term highest_term;                   // of any leader
        /// A bit for each host that was elected and has not stepped down.
        std::uint32_t may_lead = 0;
    };

    PastRoles(std::size_t partitions, std::size_t hosts) : partitions_(partitions), led_(hosts) {}

    [[nodiscard]] const OfPartition& of(std::uint32_t partition) const {
        return partitions_[partition];
    }
    /// The partitions whose `may_lead` has the host.
    [[nodiscard]] const std::vector<broker::PartitionId>& led_by(const Host& host) const {
        return led_[host.index()];
    }
    /// Reads the facts of the host's last step, which handled `event`.
    void on_step(const Host& host, const broker::Event& event);
    /// The process of the host has ended.
    void on_down(const Host& host);

private:
    std::vector<OfPartition> partitions_;
    std::vector<std::vector<broker::PartitionId>> led_;  // by host
};

}  // namespace brokersim
