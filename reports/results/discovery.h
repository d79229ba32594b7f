// Discovery: how the number of probes or bugs that a campaign has seen grows with its runs.
//
// Ecologists' estimators for species apply, as Böhme shows in "STADS: Software Testing as Species
// Discovery" (2018). They need only the number of runs that showed each thing, so shards and the
// order of the runs do not matter.
#pragma once

#include <cstdint>
#include <vector>

namespace brokersim::reports {

struct Discovery {
    std::uint64_t certain = 0;             // things that any campaign sees, whatever its length
    std::vector<std::uint64_t> sightings;  // for each other thing, the runs that showed it

    /// How many things a campaign sees on average with this share of the runs (rarefaction).
    [[nodiscard]] double seen_with(double share) const;
    /// How many more things twice the runs would see (Chao's estimator).
    [[nodiscard]] double more_if_doubled() const;
    [[nodiscard]] std::uint64_t seen_once() const;
};

}  // namespace brokersim::reports
