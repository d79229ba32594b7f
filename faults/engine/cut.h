// Cut: a set of directed network links that one fault blocks and unblocks together.
#pragma once

#include "faults/engine/active_fault.h"

#include <cstdint>
#include <utility>
#include <vector>

namespace brokersim {

using Pairs = std::vector<std::pair<std::uint32_t, std::uint32_t>>;  // from, to

/// The size of the largest fully connected group of running brokers, if the brokers `without` were
/// down and the links `cut` were blocked as well.
std::uint32_t largest_group(const ClusterView& cluster, const VirtualNetwork& network,
                            const std::vector<std::uint32_t>& without, const Pairs& cut);

/// The members of each of the fault's listed groups; empty if a target matches none. Draws again if
/// a group is empty, as when the target `one` picks the only member of another group.
std::vector<std::vector<std::uint32_t>> listed_groups(FaultScene& scene);

class Cut {
public:
    /// Chooses the links to cut, from the groups or the shape that the fault names; false if no
    /// broker or client fits. The brokers of the first group become scene.hosts.
    bool plan(FaultScene& scene);
    /// Adds the links between two groups to the cut, in the direction that the fault specifies.
    void between(const FaultScene& scene, const std::vector<std::uint32_t>& a,
                 const std::vector<std::uint32_t>& b);
    /// The fate of the datagrams that are on a link when it is cut.
    enum class InFlight : bool { arrives, lost };
    /// Applies the cut. Returns false if it blocks no link, or if the fault limits require a
    /// connected majority and the cut would leave none.
    bool make(FaultScene& scene, InFlight in_flight);
    void heal(FaultScene& scene);
    [[nodiscard]] bool made() const { return made_; }
    /// The nodes, numbered from 1, that this cut separates from a majority of the brokers.
    [[nodiscard]] std::vector<std::uint32_t> cut_off(std::uint32_t brokers) const;
    /// The number of messages sent across the cut while it was applied. The network counts messages
    /// before it checks for cuts.
    [[nodiscard]] std::uint64_t chances(const FaultScene& scene) const;

private:
    [[nodiscard]] std::uint64_t wanted(const FaultScene& scene) const;

    Pairs pairs_;
    bool made_ = false;
    // The send attempts on the cut's links when it was last applied.
    std::uint64_t wanted_before_ = 0;
    std::uint64_t met_ = 0;  // messages that met the cut in earlier periods
};

}  // namespace brokersim
