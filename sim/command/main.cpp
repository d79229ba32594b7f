// The brokersim command line.
#include "files/escape.h"
#include "files/installation.h"
#include "files/output.h"
#include "scenarios/src/format/library.h"
#include "sim/command/broker_cli.h"
#include "sim/command/campaign_cli.h"
#include "sim/command/check_cli.h"
#include "sim/command/completion.h"
#include "sim/command/finding_cli.h"
#include "sim/command/help_footers.h"
#include "sim/command/options.h"
#include "sim/command/out_option.h"
#include "sim/command/program.h"
#include "sim/command/run_command.h"
#include "sim/command/scenario_cli.h"
#include "sim/harness/scenario_files.h"
#include "sim/planted/mutant.h"

#include <CLI/CLI.hpp>
#include <fmt/core.h>

#include <algorithm>
#include <cstdlib>

namespace brokersim {
namespace {

/// Lets BROKERSIM_SEEDS set --seeds, and so on, for commands that a person or CI starts. Child
/// processes get their options on the command line instead.
void take_from_environment(CLI::App& app) {
    for (CLI::Option* const option : app.get_options()) {
        if (option == app.get_help_ptr() || option->get_lnames().empty()) {
            continue;
        }
        std::string name = "BROKERSIM_" + option->get_lnames().front();
        std::transform(name.begin(), name.end(), name.begin(), [](char c) {
            return c == '-' ? '_' : c >= 'a' && c <= 'z' ? static_cast<char>(c - 32) : c;
        });
        option->envname(name);
    }
}

/// Applies --color through the environment, so that child processes follow it.
void choose_colour(const std::string& when) {
    if (when == "always") {
        unsetenv("NO_COLOR");
        setenv("FORCE_COLOR", "1", 1);
    } else if (when == "never") {
        setenv("NO_COLOR", "1", 1);
    }
}

/// Suggests `run` if the first argument names a scenario, as in `brokersim quick-swarm`.
void tell_scenario(const CLI::App& app, const std::vector<std::string>& arguments) {
    bool const has_command = !app.get_subcommands().empty() || arguments.empty();
    if (!has_command && !find_scenario(arguments.front(), library_roots()).paths.empty()) {
        say(fmt::format("to run that scenario: {} run {}\n", program_call(), arguments.front()));
    }
}

int run_main(int argc, char** argv) {
    // An executable with a planted bug gets the clean executable's name, already quoted, as
    // argv[0].
    name_program(planted_mutant().empty() ? shell_quoted(argv[0]) : argv[0]);
    CLI::App app{"brokersim: deterministic simulation of a replicated broker, with a verdict"};
    app.require_subcommand(1);
    app.set_version_flag("--version", "brokersim 0.1.0");
    app.fallthrough();  // global options may follow any command
    std::string colour = "auto";
    app.add_option("--color", colour, "auto, always or never")
        ->envname("BROKERSIM_COLOR")
        ->check(CLI::IsMember({"auto", "always", "never"}));
    add_completion(app);
    std::vector<std::string> const arguments(argv + 1, argv + argc);
    ExitCode code = ExitCode::ok;

    RunCommand run;
    std::string run_seed;
    std::int64_t run_seeds = 0;
    CLI::App* const run_app = app.add_subcommand(
        "run", "run and judge scenarios; prints verdicts and how to reproduce a failure");
    run_app->add_option("scenario", run.scenarios,
                        "files, folders or names (default: the library)");
    run_app->add_option(
        "--seed", run_seed,
        "the seed; with --seeds N, all N derive from it, and other values share none");
    CLI::Option* const seeds_option =
        run_app
            ->add_option(
                "--seeds", run_seeds,
                "number of seeds (default: the scenario's); pinned seeds count, and come first; a "
                "scenario whose planted bug they miss goes on to its own number")
            ->check(CLI::Range(std::int64_t{0}, std::int64_t{1'000'000'000}));
    run_app->add_option("--plant", run.plant,
                        "plant this bug, by name or id, and expect that some seed fails");
    run_app->add_option("-j,--jobs", run.jobs, "processes that play the seeds (default: 1)")
        ->check(CLI::Range(1, 1024));
    run_app->add_option("--tag", run.tags, "only scenarios with this tag; may be repeated")
        ->allow_extra_args(false);
    run_app->add_flag(
        "--until-fail", run.until_fail,
        "stop at the first seed after which the scenario is not as expected; a single "
        "scenario without --seeds runs until then");
    run_app->add_flag("--dry-run", run.dry_run, "only print what would run");
    run_app->add_flag("--json", run.json, "one JSON object per line on stdout");
    run_app->add_flag("-v,--verbose", run.verbose, "the full report of every run");
    run_app->add_flag("--counters", run.counters,
                      "tables: how often each fault took effect, each check was made and each "
                      "probe was reached");
    run_app->add_flag("-q,--quiet", run.quiet,
                      "one line per scenario; details only where a result is not as expected");
    std::string net = "both";
    run_app
        ->add_option(
            "--net", net,
            "which checks judge a run: invariants, the clients' history, or both (one alone "
            "shows that it finds a bug by itself)")
        ->check(CLI::IsMember({"both", "history", "invariants"}));
    run_app->add_option("--history", run.history_path,
                        "write the history of the last run to this file");
    run_app
        ->add_option("--out", run.out,
                     "folder for the bundle of the first finding (default: runs/last)")
        ->check(is_folder_name());

    FindingCli const finding{app};
    CampaignCli const campaign{app};
    RunBrokerCommand const of_broker = &add_broker == nullptr ? nullptr : add_broker(app);
    CheckCli const check{app};
    ScenarioCli const scenario{app};
    take_from_environment(*run_app);
    take_from_environment(*app.get_subcommand("campaign"));
    read_decimals(app);
    add_help_footers(app);

    try {
        app.parse(argc, argv);
        choose_colour(colour);
        if (run_app->parsed()) {
            if (!run_seed.empty()) {
                run.seed = seed_or_throw(run_seed);
            }
            // --seed without --seeds runs only that seed, whatever BROKERSIM_SEEDS says.
            bool const only_one = is_given(arguments, "--seed") && !is_given(arguments, "--seeds");
            if (seeds_option->count() > 0 && !only_one) {
                run.seeds = static_cast<std::uint64_t>(run_seeds);
            }
            run.net = net == "history"      ? Net::history
                      : net == "invariants" ? Net::invariants
                                            : Net::both;
            code = run_command(run, arguments);
        } else if (finding.asked()) {
            code = finding.run(arguments);
        } else if (campaign.asked()) {
            code = campaign.run(arguments);
        } else if (auto const done = of_broker ? of_broker(arguments) : std::nullopt) {
            code = *done;
        } else if (scenario.asked()) {
            code = scenario.run(arguments);
        } else {
            return check.run();
        }
    } catch (const CLI::ParseError& error) {
        int const exit_code = end_parsing(app, error);
        tell_scenario(app, arguments);
        return exit_code;
    }
    return static_cast<int>(code);
}

}  // namespace
}  // namespace brokersim

int main(int argc, char** argv) {
    return brokersim::run_program([&] { return brokersim::run_main(argc, argv); });
}
