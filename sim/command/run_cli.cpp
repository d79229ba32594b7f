// The options of the program, and its command `run`. packaging/help_text.py reads the headings and
// the layout of the footer.
#include "files/escape.h"
#include "files/installation.h"
#include "files/output.h"
#include "scenarios/src/format/library.h"
#include "sim/command/command_line.h"
#include "sim/command/run_command.h"
#include "sim/planted/mutant.h"
#include "sim/planted/source_id.h"
#include "sim/process/exit_code_table.h"

#include <fmt/format.h>

#include <cstdlib>
#include <map>

namespace brokersim {
namespace {

constexpr const char* program_examples = R"(Examples:
  Run a scenario of the library with 100 seeds:
    brokersim run chaos-3-leader-kill --seeds 100
  Draw a cluster, a workload and faults for each seed, and stop at the first failure:
    brokersim run quick-swarm --seeds 100 --until-fail
  Show one run step by step:
    brokersim replay quick-swarm --seed 0x2a --log short
  Draw that run as an HTML page:
    brokersim report quick-swarm --seed 0x2a --out run.html
  Write the history of its clients, and judge that file alone:
    brokersim export quick-swarm --seed 0x2a --format history > history.jsonl
    brokersim check history.jsonl
  Create a scenario, and see whether its faults take effect:
    brokersim scenario new my-first
    brokersim scenario preview my-first
  Run seeds on all processors, and keep the results:
    brokersim campaign nightly-swarm --seeds 100 --no-canaries --out runs/night
)";

std::string exit_codes_help() {
    std::map<int, std::string_view> meanings;
    std::vector<int> by_priority;
    for (const ExitCodeRow& row : exit_code_table) {
        meanings.emplace(static_cast<int>(row.code), row.meaning);
        by_priority.push_back(static_cast<int>(row.code));
    }
    std::string text = "Exit codes:\n";
    for (const auto& [code, meaning] : meanings) {
        text += fmt::format("  {:<5}{}\n", code, meaning);
    }
    return text + fmt::format("If several apply, the first of these counts: {}.",
                              fmt::join(by_priority, ", "));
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

void add_run_command(CommandLine& line) {
    static RunCommand run;
    static std::string net = "both";
    CLI::App& command = line.add(
        "run", "run and judge scenarios; prints verdicts and how to reproduce a failure", [&] {
            // --seed without --seeds runs only that seed, whatever BROKERSIM_SEEDS says.
            if (line.is_given("--seed") && !line.is_given("--seeds")) {
                run.seeds.reset();
            }
            run.net = net == "history"      ? Net::history
                      : net == "invariants" ? Net::invariants
                                            : Net::both;
            return run_command(run, line.arguments);
        });
    command.add_option("scenario", run.scenarios, "files, folders or names (default: the library)");
    add_seed(command, run.seed,
             "the seed; with --seeds N, all N derive from it, and other values share none");
    add_count(command, "--seeds", run.seeds, 1'000'000'000,
              "number of seeds (default: the scenario's); pinned seeds count, and come first; a "
              "scenario whose planted bug they miss goes on to its own number");
    command.add_option("--plant", run.plant,
                       "plant this bug, by name or id, and expect that some seed fails");
    command.add_option("-j,--jobs", run.jobs, "processes that play the seeds (default: 1)")
        ->check(CLI::Range(1, 1024));
    command.add_option("--tag", run.tags, "only scenarios with this tag; may be repeated")
        ->allow_extra_args(false);
    command.add_flag("--until-fail", run.until_fail,
                     "stop at the first seed after which the scenario is not as expected; a single "
                     "scenario without --seeds runs until then");
    command.add_flag("--dry-run", run.dry_run, "only print what would run");
    command.add_flag("--json", run.json, "one JSON object per line on stdout");
    command.add_flag("-v,--verbose", run.verbose, "the full report of every run");
    command.add_flag("--counters", run.counters,
                     "tables: how often each fault took effect, each check was made and each "
                     "probe was reached");
    command.add_flag("-q,--quiet", run.quiet,
                     "one line per scenario; details only where a result is not as expected");
    command
        .add_option(
            "--net", net,
            "which checks judge a run: invariants, the clients' history, or both (one alone "
            "shows that it finds a bug by itself)")
        ->check(CLI::IsMember({"both", "history", "invariants"}));
    command.add_option("--history", run.history_path,
                       "write the history of the last run to this file");
    add_folder(command, "--out", run.out,
               "folder for the bundle of the first finding (default: runs/last)");
    take_from_environment(command);
}

ExitCode run_command_line(int argc, char** argv, void (*add_commands)(CommandLine&)) {
    // An executable with a planted bug gets the clean executable's name, already quoted, as
    // argv[0].
    name_program(planted_mutant().empty() ? shell_quoted(argv[0]) : argv[0]);
    CommandLine line{argc, argv};
    line.set_version_flag("--version", "brokersim 0.1.0");
    line.fallthrough();  // global options may follow any command
    add_text(line, "--color", "auto, always or never", choose_colour)
        ->envname("BROKERSIM_COLOR")
        ->check(CLI::IsMember({"auto", "always", "never"}));
    add_run_command(line);
    line.add("source", "", [] {
        print_line(source_id().source);
        return ExitCode::ok;
    });
    add_commands(line);
    // Last, because a command inherits the footer that its parent has when it is added.
    line.footer(
        fmt::format("{}\n{}", own_system().empty() ? program_examples : "", exit_codes_help()));
    return line.run();
}

}  // namespace

int run_main(int argc, char** argv, void (*add_commands)(CommandLine&)) {
    return run_program([&] { return run_command_line(argc, argv, add_commands); });
}

}  // namespace brokersim
