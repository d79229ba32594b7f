// Options of `mutants list` and `mutants run`.
#include "sim/command/command_line.h"
#include "sim/mutants/mutants_command.h"

namespace brokersim {

void add_mutants_commands(CommandLine& line) {
    static MutantsCommand command;
    command.budget_ns = time_or_throw("--budget", "1m");
    CLI::App* const mutants =
        line.add_subcommand("mutants", "plant known bugs and count the seeds until each is found")
            ->require_subcommand(1);
    CLI::App& list_app =
        line.add("list", "list the planted bugs", [] { return list_mutants(command); }, mutants);
    CLI::App& run_app = line.add(
        "run", "measure how many seeds each bug takes to be found",
        [] { return run_mutants(command); }, mutants);
    list_app.add_flag("--json", command.json, "one JSON object per line on stdout");
    run_app.add_option("mutant", command.wanted, "ids or names (default: the smoke tier)");
    run_app.add_option("--tier", command.tier, "smoke, nightly, directed or all")
        ->check(CLI::IsMember({"smoke", "nightly", "directed", "all"}));
    run_app.add_option("--scenario", command.scenario,
                       "run all of them in this scenario instead of their own");
    run_app.add_option("--patch", command.patches,
                       "plant a bug from this patch file, or each one from a folder");
    CLI::Option* const campaigns = add_count(run_app, "--campaigns", command.campaigns, 10'000,
                                             "campaigns per mutant (default: 20; nightly tier: 5)");
    CLI::Option* const seeds = add_count(run_app, "--seeds", command.seeds, 1'000'000'000,
                                         "seeds per campaign (default: its budget)");
    add_seed(run_app, command.seed, "seed of all campaigns (default: a fixed one)");
    add_runner_options(run_app, command.runner, command.runner.limited());
    CLI::Option* const shrink =
        run_app.add_flag("--shrink", command.shrink, "also shrink the scenario of each finding");
    CLI::Option* const update = run_app.add_flag("--update", command.update,
                                                 "store the figures in the scoreboard as accepted");
    CLI::Option* const search =
        run_app
            .add_option("--search", command.search,
                        "measure the processor time of a search over the library, in 5 campaigns; "
                        "both values play the same seeds")
            ->check(CLI::IsMember({"random", "guided"}))
            ->excludes(seeds, shrink, update);
    add_time(run_app, "--budget", command.budget_ns, "processor time of each search (default: 1m)")
        ->needs(search);
    run_app
        .add_option("--runs", command.run_lists,
                    "measure with the runs that `search` has listed in this file; may be repeated")
        ->allow_extra_args(false)
        ->excludes(search, seeds, campaigns, shrink, update);
    run_app.add_flag("--json", command.json, "one JSON object per line on stdout");
    add_folder(run_app, "--out", command.out,
               "folder for the scenario files that are run (default: runs/mutants)");
    run_app.footer(
        "Exit codes: 1 a missed bug, a false alarm or a patch that no longer applies, 6 more than "
        "one run in ten was void or inconclusive, 77 a bug is not built from these sources.");
}

}  // namespace brokersim
