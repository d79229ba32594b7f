// Options of `mutants list` and `mutants run`.
#include "sim/command/mutants_cli.h"

#include "sim/command/campaign_cli.h"
#include "sim/command/out_option.h"
#include "sim/command/run_command.h"
#include "sim/mutants/mutants_command.h"

#include <CLI/CLI.hpp>

namespace brokersim {

struct MutantsWords {
    explicit MutantsWords(CLI::App& app)
        : mutants_app{*app.add_subcommand(
              "mutants", "plant known bugs and count the seeds until each is found")},
          list_app{*mutants_app.add_subcommand("list", "list the planted bugs")},
          run_app{*mutants_app.add_subcommand(
              "run", "measure how many seeds each bug takes to be found")} {
        mutants_app.require_subcommand(1);
        list_app.add_flag("--json", command.json, "one JSON object per line on stdout");
        run_app.add_option("mutant", command.wanted, "ids or names (default: the smoke tier)");
        run_app.add_option("--tier", command.tier, "smoke, nightly, directed or all")
            ->check(CLI::IsMember({"smoke", "nightly", "directed", "all"}));
        run_app.add_option("--scenario", command.scenario,
                           "run all of them in this scenario instead of their own");
        run_app.add_option("--patch", command.patches,
                           "plant a bug from this patch file, or each one from a folder");
        campaigns = run_app
                        .add_option("--campaigns", campaign_count,
                                    "campaigns per mutant (default: 20; nightly tier: 5)")
                        ->check(CLI::Range(std::int64_t{0}, std::int64_t{10'000}));
        seeds =
            run_app.add_option("--seeds", seed_count, "seeds per campaign (default: its budget)")
                ->check(CLI::Range(std::int64_t{0}, std::int64_t{1'000'000'000}));
        run_app.add_option("--seed", seed, "seed of all campaigns (default: a fixed one)");
        run_app
            .add_option("-j,--jobs", command.jobs,
                        "campaigns at once (default: one per usable processor, if memory allows)")
            ->check(CLI::Range(1, 1024));
        CLI::Option* const shrink = run_app.add_flag("--shrink", command.shrink,
                                                     "also shrink the scenario of each finding");
        CLI::Option* const update = run_app.add_flag(
            "--update", command.update, "store the figures in the scoreboard as accepted");
        CLI::Option* const search =
            run_app
                .add_option("--search", command.search,
                            "random or guided: measure the processor time of this search over the "
                            "library, in 5 campaigns")
                ->check(CLI::IsMember({"random", "guided"}))
                ->excludes(seeds, shrink, update);
        run_app.add_option("--budget", budget, "processor time of each search (default: 1m)")
            ->needs(search);
        run_app
            .add_option(
                "--runs", command.run_lists,
                "measure with the runs that `search` has listed in this file; may be repeated")
            ->allow_extra_args(false)
            ->excludes(search, seeds, campaigns, shrink, update);
        run_app.add_flag("--json", command.json, "one JSON object per line on stdout");
        run_app
            .add_option("--out", command.out,
                        "folder for the scenario files that are run (default: runs/mutants)")
            ->check(is_folder_name());
    }

    CLI::App& mutants_app;
    CLI::App& list_app;
    CLI::App& run_app;
    MutantsCommand command;
    CLI::Option* campaigns = nullptr;
    CLI::Option* seeds = nullptr;
    std::int64_t campaign_count = 0;
    std::int64_t seed_count = 0;
    std::string seed;
    std::string budget = "1m";
};

MutantsCli::MutantsCli(CLI::App& app) : words_{std::make_unique<MutantsWords>(app)} {}
MutantsCli::~MutantsCli() = default;

bool MutantsCli::asked() const {
    return words_->mutants_app.parsed();
}

ExitCode MutantsCli::run() const {
    MutantsCommand& command = words_->command;
    if (words_->list_app.parsed()) {
        return list_mutants(command);
    }
    if (words_->campaigns->count() > 0) {
        command.campaigns = static_cast<std::uint64_t>(words_->campaign_count);
    }
    if (words_->seeds->count() > 0) {
        command.seeds = static_cast<std::uint64_t>(words_->seed_count);
    }
    if (!words_->seed.empty()) {
        command.seed = seed_or_throw(words_->seed);
    }
    command.budget_ns = budget_or_throw("--budget", words_->budget);
    return run_mutants(command);
}

}  // namespace brokersim
