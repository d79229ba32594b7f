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
        /// The host whose reply or disk write completed the quorum for the last commit.
        std::optional<std::uint32_t> tiebreaker;
        std::optional<std::uint32_t> last_leader;
        std::optional<std::uint32_t> former_leader;  // the leader before last_leader
        broker::Term highest_term;                   // the highest term in which any host led
        /// A bit for each host that was elected and has not stepped down.
        std::uint32_t may_lead = 0;
    };

    explicit PastRoles(std::size_t partitions) : partitions_(partitions) {}

    [[nodiscard]] const OfPartition& of(std::uint32_t partition) const {
        return partitions_[partition];
    }
    /// Reads the facts of the host's last step, which handled `event`.
    void on_step(const Host& host, const broker::Event& event);
    /// The process of the host has ended.
    void on_down(const Host& host);

private:
    std::vector<OfPartition> partitions_;
};

}  // namespace brokersim
