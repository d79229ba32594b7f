// Cut: a set of directed network links that one fault blocks and unblocks together.
#pragma once

#include "sim/faults/active_fault.h"

#include <cstdint>
#include <utility>
#include <vector>

namespace brokersim {

using Pairs = std::vector<std::pair<std::uint32_t, std::uint32_t>>;  // from, to

/// The size of the largest fully connected group of running brokers, if the brokers `without` were
/// down and the links `cut` were blocked as well.
std::uint32_t largest_group(const ClusterView& cluster, const VirtualNetwork& network,
                            const std::vector<std::uint32_t>& without, const Pairs& cut);

class Cut {
public:
    /// Resolves the groups or the shape of the element; false if no member fits. The brokers of the
    /// first group become the hosts of the scene.
    bool plan(FaultScene& scene);
    /// Adds the pairs between two groups, in the direction that the element gives.
    void between(const FaultScene& scene, const std::vector<std::uint32_t>& a,
                 const std::vector<std::uint32_t>& b);
    /// Applies the cut. Returns false if it blocks nothing, or if the limits require a majority
    /// that it would split.
    bool make(FaultScene& scene);
    void heal(FaultScene& scene);
    [[nodiscard]] bool made() const { return made_; }
    /// The nodes, numbered from 1, that this cut separates from a majority of the brokers.
    [[nodiscard]] std::vector<std::uint32_t> cut_off(std::uint32_t brokers) const;
    /// Messages sent across the cut so far while it was applied. The network counts them before it
    /// checks for cuts.
    [[nodiscard]] std::uint64_t chances(const FaultScene& scene) const;

private:
    [[nodiscard]] std::uint64_t wanted(const FaultScene& scene) const;

    Pairs pairs_;
    bool made_ = false;
    std::uint64_t wanted_before_ = 0;  // wanted() when the cut was last applied
    std::uint64_t met_ = 0;            // messages that met the cut in earlier periods
};

}  // namespace brokersim
