// Results of a campaign for the tests of merges, summaries and groups.
#pragma once

#include "reports/results/results.h"

#include <cstdint>
#include <string>

namespace brokersim::reports {

inline SeedResult failed_seed(std::uint64_t k, const std::string& signature) {
    SeedResult seed;
    seed.scenario = "s";
    seed.scenario_hash = "h";
    seed.k = k;
    seed.seed = k * 7 + 1;
    seed.verdict = "fail";
    seed.violated = {"R16"};
    seed.signature = signature;
    seed.trace_hash = k + 1;
    seed.events = 1000 - k;
    return seed;
}

inline Manifest manifest_of(std::uint64_t scenarios = 1) {
    Manifest manifest;
    for (std::uint64_t i = 0; i < scenarios; ++i) {
        manifest.scenarios.push_back(CampaignScenario{"s", "s.json", "h", "", "holds", 1, 1, true});
    }
    return manifest;
}

}  // namespace brokersim::reports
