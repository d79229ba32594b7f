// Which scenarios of a campaign are its swarms, which search for new bugs.
#pragma once

#include "reports/results/results.h"

#include <algorithm>
#include <cstdint>
#include <vector>

namespace brokersim::reports {

/// For each scenario, whether it is one of the campaign's swarms: a scenario that must pass and is
/// drawn with a weight above 1. Normally those are the scenarios with swarm faults or swarm tuning;
/// in a campaign without any, all drawn scenarios.
inline std::vector<bool> swarms_of(const Manifest& manifest) {
    bool const has_any = std::ranges::any_of(
        manifest.scenarios, [](const CampaignScenario& one) { return one.search_weight() > 1; });
    std::vector<bool> swarms;
    swarms.reserve(manifest.scenarios.size());
    for (const CampaignScenario& one : manifest.scenarios) {
        swarms.push_back(one.search_weight() > (has_any ? 1 : 0));
    }
    return swarms;
}

}  // namespace brokersim::reports
