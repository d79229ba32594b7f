// Options of `campaign`, `merge`, `status` and `regress`, and of the workers' hidden commands.
#include "files/write_file.h"
#include "sim/campaign/campaign_command.h"
#include "sim/campaign/list_command.h"
#include "sim/campaign/merge_command.h"
#include "sim/campaign/worker.h"
#include "sim/command/command_line.h"
#include "sim/coverage/code_map.h"
#include "sim/harness/bundle.h"
#include "sim/harness/regress.h"
#include "sim/harness/scenario_files.h"
#include "sim/harness/subject.h"
#include "sim/process/environment.h"

#include <fmt/core.h>

namespace brokersim {
namespace {

/// `bundle`, hidden: a child process of the campaign writes one bundle, without progress output.
struct BundleCommand {
    std::string scenario;
    std::string path;  // the scenario's original path, for printed commands
    std::uint64_t seed = 0;
    std::string out;
    bool repro_only = false;
};

ExitCode bundle_command(const BundleCommand& command) {
    std::expected<Subject, ExitCode> const subject =
        find_subject(command.scenario, command.seed, false);
    if (!subject) {
        return subject.error();
    }
    auto const written =
        write_bundle(command.out, BundleOf{subject->scenario,
                                           command.path.empty() ? command.scenario : command.path,
                                           subject->seed, nullptr, command.repro_only});
    if (!written) {
        say(fmt::format("brokersim: {}\n", written.error()));
        return ExitCode::environment;
    }
    return ExitCode::ok;
}

/// `code-map`, hidden: the build stores the map of brokersim-search.
ExitCode code_map_command(const std::string& path) {
    auto const written = map_own_code().and_then(
        [&](const CodeMap& map) { return write_file(path, write_code_map(map)); });
    say(written ? "" : fmt::format("brokersim: {}: {}\n", path, written.error()));
    return written ? ExitCode::ok : ExitCode::environment;
}

void add_comparison(CLI::App& app, std::string& previous, bool& only_new) {
    CLI::Option* const option = app.add_option(
        "--previous", previous, "compare with this campaign: its folder or its summary.json");
    app.add_flag("--only-new", only_new, "tolerate the bugs that the previous campaign had, too")
        ->needs(option);
}

void add_campaign_command(CommandLine& line) {
    static CampaignCommand campaign;
    static ShardWords words;
    static bool fail_fast = false;
    static bool no_canaries = false;
    static std::string progress = "auto";
    static bool quiet = false;
    CLI::App& command =
        line.add("campaign", "run many seeds of many scenarios in worker processes", [&] {
            words.has_seed = campaign.seed.has_value();
            bool const named = line.is_given("--shard-index") || line.is_given("--shard-count");
            if (named && !line.is_given("--shard")) {
                words.shard.clear();  // --shard came from BROKERSIM_SHARD; the command line wins
            }
            auto const shard = find_shard(words, environment);
            if (!shard) {
                throw CLI::ValidationError("--shard", shard.error());
            }
            if (auto const confirmed = confirm_shard(*shard, environment); !confirmed) {
                say(fmt::format("brokersim: TEST_SHARD_STATUS_FILE: {}\n", confirmed.error()));
                return ExitCode::environment;
            }
            campaign.shard = *shard;
            campaign.failures_max = fail_fast ? 1 : campaign.failures_max;
            campaign.canaries = !no_canaries;
            campaign.progress = progress_style(quiet ? "none" : progress);
            return campaign_command(campaign);
        });
    command.add_option("scenario", campaign.scenarios,
                       "files, folders or names (default: the library)");
    add_time(command, "--budget", campaign.budget_ns, "time limit: 90s, 10m, 8h");
    add_count(command, "--seeds", campaign.seeds, 1'000'000'000'000, "total number of seeds");
    command
        .add_option("--search", campaign.search,
                    "guided: vary the runs that reach rare code; random: only draw seeds "
                    "(default: random, unless --corpus or --since is given)")
        ->check(CLI::IsMember({"guided", "random"}));
    command
        .add_option("--corpus", campaign.corpus,
                    "begin with the corpus of this campaign folder or file; may be repeated")
        ->allow_extra_args(false);
    command.add_option("--since", campaign.since,
                       "aim at the lines of the broker that differ from this commit");
    add_seed(command, campaign.seed, "seed of the campaign (default: a new one)");
    command
        .add_option("-j,--jobs", campaign.jobs,
                    "workers (default: one per usable processor, if their --memory fits)")
        ->check(CLI::Range(1, 1024));
    add_folder(command, "--out", campaign.out, "folder for the results");
    command.add_flag("--resume", campaign.resume, "continue the campaign in --out");
    command.add_option("--shard", words.shard,
                       "I/N: run part I of N, counted from 1 (default: from the "
                       "environment of the job scheduler, if it is a known one)");
    command.add_option("--shard-index", words.index, "the part to run, counted from 0");
    command.add_option("--shard-count", words.count, "number of parts, with --shard-index");
    command.add_option("--max-failures", campaign.failures_max,
                       "stop after the chunk that brings this many failing seeds");
    command.add_flag("--fail-fast", fail_fast, "stop after the first chunk with a failing seed");
    add_time(command, "--timeout", campaign.timeout_ns, "time limit of one seed (default 60s)");
    command.add_option("--memory", campaign.memory_mib,
                       "MiB of address space per worker (default 2048; 0: no limit)");
    command.add_option("--known", campaign.known, "file of known findings (JSON)");
    add_comparison(command, campaign.previous, campaign.only_new);
    add_time(command, "--findings-budget", campaign.findings_budget_ns,
             "time limit for writing bundles, and for shrinking (default: none, "
             "and a tenth of the campaign)");
    command.add_option("--ci", campaign.ci, "github: annotations on stdout")
        ->check(CLI::IsMember({"github", "none"}));
    command.add_flag("--no-canaries", no_canaries,
                     "skip the planted bugs; a pass then does not show that bugs are found");
    command.add_flag("--all-canaries", campaign.all_canaries,
                     "build all planted bugs, which takes some minutes (default: one)");
    command.add_option("--tag", campaign.tags, "only scenarios with this tag; may be repeated")
        ->allow_extra_args(false);
    command.add_flag("--dry-run", campaign.dry_run, "only print the plan");
    command
        .add_option("--progress", progress,
                    "auto, bar, lines or none; SIGUSR1 prints a line at any time")
        ->check(CLI::IsMember({"auto", "bar", "lines", "none"}));
    command.add_flag("-q,--quiet", quiet, "same as --progress none");
    take_from_environment(command);
}

void add_hidden_commands(CommandLine& line) {
    static WorkerCommand worker;
    line.add("worker", "", [] { return worker_command(worker); })
        .add_option("--memory", worker.memory_mib);

    static BundleCommand bundle;
    CLI::App& bundle_app = line.add("bundle", "", [] { return bundle_command(bundle); });
    bundle_app.add_option("scenario", bundle.scenario)->required();
    bundle_app.add_option("--path", bundle.path);
    add_seed(bundle_app, bundle.seed, "")->required();
    bundle_app.add_option("--out", bundle.out)->required();
    bundle_app.add_flag("--repro-only", bundle.repro_only);

    static std::string map_path;
    line.add("code-map", "", [] { return code_map_command(map_path); })
        .add_option("file", map_path)
        ->required();

    static ListCommand list;
    CLI::App& list_app = line.add("search", "", [] { return list_command(list); });
    list_app.add_option("scenario", list.scenarios);
    add_text(list_app, "--search", "", [](auto& kind) {
        list.is_guided = kind == "guided";
    })->required();
    list_app.add_option("--corpus", list.corpus)->allow_extra_args(false);
    add_time(list_app, "--budget", list.budget_ns, "")->required();
    add_seed(list_app, list.seed, "")->required();
}

}  // namespace

void add_campaign_commands(CommandLine& line) {
    add_campaign_command(line);

    static MergeCommand merge;
    CLI::App& merge_app = line.add("merge", "merge the results of all shards into one report",
                                   [] { return merge_command(merge); });
    merge_app.add_option("folder", merge.inputs.folders, "campaign folders")->required();
    add_folder(merge_app, "--out", merge.out,
               "folder for the reports (default: the first campaign folder)");
    merge_app.add_option("--known", merge.inputs.known, "file of known findings (JSON)");
    add_comparison(merge_app, merge.inputs.previous, merge.inputs.only_new);
    merge_app.add_option("--ci", merge.ci, "github: annotations on stdout")
        ->check(CLI::IsMember({"github", "none"}));

    static std::string folder;
    static bool json = false;
    CLI::App& status_app = line.add("status", "show the progress of a campaign",
                                    [] { return status_command(folder, json); });
    status_app.add_option("folder", folder, "campaign folder")->required();
    status_app.add_flag("--json", json, "one JSON object on stdout");

    static RegressCommand regress;
    CLI::App& regress_app =
        line.add("regress", "replay the pinned failures", [] { return regress_command(regress); });
    regress_app.add_option("--pin", regress.pin, "add this bundle to the pinned failures");
    add_folder(regress_app, "--pins", regress.folder, "folder of the pinned failures");
    regress_app.footer(
        "Exit codes: 0 every pinned failure is gone, 1 one is back, 5 there is no pin, 6 a pin is "
        "stale.");

    add_hidden_commands(line);
}

}  // namespace brokersim
