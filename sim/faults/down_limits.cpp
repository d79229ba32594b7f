// Checks the fault limits: how many brokers would be down, and how many would stay connected.
#include "sim/faults/down_limits.h"

#include "faults/kinds.h"
#include "sim/faults/cut.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {

std::string exceeded_limit(const FaultLimits& limits, const FaultReach& reach,
                           const Downtimes& downtimes, FaultKind kind,
                           std::span<const std::uint32_t> hosts) {
    Downs const downs = rules_of(kind).downs;
    if (downs == Downs::none || (!limits.keep_quorum && !limits.max_down)) {
        return "";
    }
    std::vector<std::uint32_t> doomed = downtimes.doomed();
    if (downs == Downs::all) {
        doomed.insert(doomed.end(), hosts.begin(), hosts.end());
    }
    // A rolling restart needs room within the limits for one more host to be down.
    std::uint32_t const next = downs == Downs::one_by_one ? 1 : 0;
    std::uint32_t const quorum = reach.cluster.brokers() / 2 + 1;
    if (limits.keep_quorum &&
        largest_group(reach.cluster, reach.network, doomed, {}) < quorum + next) {
        return "keep_quorum: no majority would be up and connected";
    }
    std::uint32_t down = next;
    for (std::uint32_t host = 0; host < reach.cluster.brokers(); ++host) {
        down += std::ranges::count(doomed, host) > 0 || !reach.cluster.is_up(host) ? 1U : 0U;
    }
    return !limits.max_down || down <= *limits.max_down
               ? ""
               : fmt::format("max_down: {} brokers would be down at a time", down);
}

}  // namespace brokersim
