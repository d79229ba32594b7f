// Chooses a run, plays it and prints it, until the budget is spent.
#include "sim/campaign/search_listing.h"

#include "files/varied_path.h"
#include "sim/campaign/campaign_folder.h"
#include "sim/campaign/guided_search.h"
#include "sim/process/wall_clock.h"
#include "sim/run.h"
#include "sim/runner/worker.h"
#include "sim/search/feedback.h"
#include "sim/search/run_list.h"
#include "sim/selection/scenarios.h"

#include <cstdint>
#include <string>
#include <vector>

namespace brokersim {

void list_search(CampaignOptions options) {
    options.no_canaries = true;
    reports::Manifest manifest = new_manifest(options);
    std::erase_if(manifest.scenarios, [](const auto& one) { return !one.drawn; });
    if (manifest.scenarios.empty()) {
        fail_with(ExitCode::usage, "no scenario must pass, so there is none to search");
    }
    std::vector<Scenario> scenarios;
    for (const reports::CampaignScenario& one : manifest.scenarios) {
        scenarios.push_back(require_scenario(one.path));
    }
    // A searcher that learns nothing draws only fresh seeds, as a random campaign does.
    bool const is_guided = options.search == "guided";
    Searcher searcher{manifest.campaign_seed, search_weights(manifest)};
    if (is_guided) {
        searcher.carry(inputs_of(gather_corpus(options.corpus), manifest));
    }
    FeedbackRecorder recorder;
    for (std::int64_t const began_ns = cpu_ns(); cpu_ns() - began_ns < options.budget_ns;) {
        Searcher::Trial const trial = searcher.next();
        const auto& [index, seed, variation] = trial.input;
        scenarios[index].run.variation = variation;
        if (is_guided) {
            recorder.begin_run();
        }
        RunResult const run =
            run_timed(scenarios[index], seed,
                      {.observer = is_guided ? &recorder : nullptr, .diagnose = false});
        std::string const path =
            varied_path(manifest.scenarios[index].path, write_variation(variation));
        if (run.verdict == RunVerdict::pass) {
            print_line(write_listed_run({cpu_ns() - began_ns, seed, path}));
        } else if (run.verdict == RunVerdict::fail) {
            warn("the broker without a bug violates {} in {} --seed {:#x}", run.violated.front(),
                 path, seed);
        }
        if (is_guided) {
            searcher.learn(trial, recorder.end_run(), run.verdict == RunVerdict::pass);
        }
    }
}

}  // namespace brokersim
