// Results of a campaign for the tests of merges, summaries and groups.
#pragma once

#include "reports/results/summary.h"

#include <cstdint>
#include <string>
#include <vector>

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

/// A campaign of one scenario whose first seeds are these failures; the others pass.
inline Summary summary_of(const std::vector<SeedResult>& failures,
                          const Background& background = {{}, "2026-01-01"},
                          std::uint64_t seeds = seeds_per_chunk,
                          const Manifest& manifest = manifest_of()) {
    std::string lines;
    for (std::uint64_t first = 0; first < seeds; first += seeds_per_chunk) {
        ChunkResult chunk{.scenario = "s", .scenario_hash = "h", .chunk = first / seeds_per_chunk};
        for (std::uint64_t k = first; k < first + seeds_per_chunk; ++k) {
            SeedResult seed{.verdict = "pass", .expected = true};
            if (k < failures.size()) {
                seed = failures[k];
                seed.k = k;
                lines += to_json(seed) + "\n";
            }
            chunk.add(seed);
        }
        lines += to_json(chunk) + "\n";
    }
    Merge merge;
    merge.add_file("a", lines);
    return summarise(merge, manifest, background, {});
}

}  // namespace brokersim::reports
