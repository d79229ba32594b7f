// Chooses a run, plays it and prints it, until the budget is spent.
#include "sim/campaign/search_listing.h"

#include "broker_core/base/random.h"
#include "sim/process/print.h"
#include "sim/process/wall_clock.h"
#include "sim/run.h"
#include "sim/runner/worker.h"
#include "sim/search/run_list.h"
#include "sim/selection/scenarios.h"

#include <algorithm>
#include <cstdint>
#include <vector>

namespace brokersim {

void list_search(CampaignOptions options) {
    options.no_canaries = true;
    reports::Manifest manifest = new_manifest(options);
    std::erase_if(manifest.scenarios, [](const auto& one) { return one.search_weight() == 0; });
    if (manifest.scenarios.empty()) {
        fail_with(ExitCode::usage, "no scenario must pass, so there is none to search");
    }
    std::vector<Scenario> scenarios;
    std::vector<std::uint64_t> sums;  // of the weights
    for (const reports::CampaignScenario& one : manifest.scenarios) {
        scenarios.push_back(require_scenario(one.path));
        sums.push_back((sums.empty() ? 0 : sums.back()) + one.weight);
    }
    broker::Random random{manifest.campaign_seed, "search"};
    for (std::int64_t const began_ns = cpu_ns(); cpu_ns() - began_ns < options.budget_ns;) {
        auto const index = static_cast<std::size_t>(
            std::ranges::upper_bound(sums, random.below(sums.back())) - sums.begin());
        std::uint64_t const seed = random.next();
        RunResult const run = run_timed(scenarios[index], seed, {.diagnose = false});
        const std::string& path = manifest.scenarios[index].path;
        if (run.verdict == RunVerdict::pass) {
            print_line(write_listed_run({cpu_ns() - began_ns, seed, path}));
        } else if (run.verdict == RunVerdict::fail) {
            warn("the broker without a bug violates {} in {} --seed {:#x}", run.violated.front(),
                 path, seed);
        }
    }
}

}  // namespace brokersim
