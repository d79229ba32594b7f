// Chooses a run, plays it and prints it, until the budget is spent.
#include "sim/campaign/list_command.h"

#include "files/varied_path.h"
#include "scenarios/parser.h"
#include "sim/campaign/campaign_plan.h"
#include "sim/campaign/corpus_folder.h"
#include "sim/campaign/guided_search.h"
#include "sim/harness/scenario_files.h"
#include "sim/harness/scenario_runs.h"
#include "sim/process/wall_clock.h"
#include "sim/search/run_list.h"

#include <fmt/core.h>

namespace brokersim {
namespace {

class RunLister {
public:
    explicit RunLister(const reports::Manifest& manifest) : manifest_{manifest} {
        for (const reports::CampaignScenario& one : manifest.scenarios) {
            scenarios_.push_back(parse_scenario(one.path).scenario.value());
        }
        began_ns_ = cpu_ns();
    }

    [[nodiscard]] std::int64_t spent_ns() const { return cpu_ns() - began_ns_; }

    /// Returns whether the run passed.
    bool play(const SearchInput& input, RunObserver* observer) {
        Scenario& scenario = scenarios_[input.scenario];
        scenario.run.variation = input.variation;
        RunResult const run =
            run_timed(scenario, input.seed, {.observer = observer, .diagnose = false});
        std::string const path =
            varied_path(manifest_.scenarios[input.scenario].path, write_variation(input.variation));
        if (run.verdict == RunVerdict::pass) {
            print_line(write_listed_run({spent_ns(), run.seed, path}));
        } else if (run.verdict == RunVerdict::fail) {
            say(fmt::format("brokersim: the broker without a bug violates {} in {} --seed {:#x}\n",
                            run.violated.front(), path, run.seed));
        }
        return run.verdict == RunVerdict::pass;
    }

private:
    const reports::Manifest& manifest_;
    std::vector<Scenario> scenarios_;
    std::int64_t began_ns_ = 0;
};

/// A random campaign draws the scenario of each chunk in this way.
void list_random(const ListCommand& command, const reports::Manifest& manifest) {
    WeightedChoice choice;
    for (std::uint64_t const weight : search_weights(manifest)) {
        choice.add(static_cast<double>(weight));
    }
    broker::Random random{command.seed, "search"};
    for (RunLister lister{manifest}; lister.spent_ns() < command.budget_ns;) {
        lister.play({static_cast<std::uint32_t>(choice.draw(random)), random.next()}, nullptr);
    }
}

void list_guided(const ListCommand& command, const reports::Manifest& manifest) {
    Searcher searcher{command.seed, search_weights(manifest)};
    searcher.carry(inputs_of(gather_corpus(command.corpus), manifest));
    FeedbackRecorder recorder;
    for (RunLister lister{manifest}; lister.spent_ns() < command.budget_ns;) {
        Searcher::Trial const trial = searcher.next();
        recorder.begin_run();
        bool const passed = lister.play(trial.input, &recorder);
        searcher.learn(trial, recorder.end_run(), passed);
    }
}

}  // namespace

ExitCode list_command(const ListCommand& command) {
    CampaignCommand campaign;
    campaign.scenarios = command.scenarios;
    campaign.canaries = false;
    reports::Manifest manifest;
    if (ExitCode const made = make_manifest(campaign, manifest); made != ExitCode::ok) {
        return made;
    }
    std::erase_if(manifest.scenarios, [](const auto& one) { return !one.drawn; });
    if (manifest.scenarios.empty()) {
        say("brokersim: no scenario must pass, so there is none to search\n");
        return ExitCode::usage;
    }
    (command.is_guided ? list_guided : list_random)(command, manifest);
    return ExitCode::ok;
}

}  // namespace brokersim
