// Options of `campaign`, `merge`, `status` and `regress`, and of the workers' hidden commands.
#include "sim/command/campaign_cli.h"

#include "files/write_file.h"
#include "sim/campaign/campaign_command.h"
#include "sim/campaign/list_command.h"
#include "sim/campaign/merge_command.h"
#include "sim/campaign/worker.h"
#include "sim/command/options.h"
#include "sim/command/out_option.h"
#include "sim/command/run_command.h"
#include "sim/coverage/code_map.h"
#include "sim/harness/bundle.h"
#include "sim/harness/regress.h"
#include "sim/harness/scenario_files.h"
#include "sim/harness/subject.h"
#include "sim/process/environment.h"

#include <CLI/CLI.hpp>
#include <fmt/core.h>

namespace brokersim {
namespace {

/// `bundle`, hidden: a child process of the campaign writes one bundle, without progress output.
struct BundleCommand {
    std::string scenario;
    std::string path;  // the scenario's original path, for printed commands
    std::string seed;
    std::string out;
    bool repro_only = false;
};

ExitCode bundle_command(const BundleCommand& command) {
    std::expected<Subject, ExitCode> const subject =
        find_subject(command.scenario, seed_or_throw(command.seed), false);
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

}  // namespace

std::int64_t budget_or_throw(const std::string& option, const std::string& text) {
    std::optional<std::int64_t> const budget = parse_budget(text);
    if (!budget) {
        throw CLI::ValidationError(option, "\"" + text + "\" is not a time such as 90s, 10m or 8h");
    }
    return *budget;
}

struct CampaignWords {
    explicit CampaignWords(CLI::App& app)
        : campaign_app{*app.add_subcommand("campaign",
                                           "run many seeds of many scenarios in worker processes")},
          merge_app{
              *app.add_subcommand("merge", "merge the results of all shards into one report")},
          status_app{*app.add_subcommand("status", "show the progress of a campaign")},
          regress_app{*app.add_subcommand("regress", "replay the pinned failures")},
          worker_app{*app.add_subcommand("worker", "")},
          bundle_app{*app.add_subcommand("bundle", "")},
          list_app{*app.add_subcommand("search", "")},
          map_app{*app.add_subcommand("code-map", "")} {
        campaign_app.add_option("scenario", campaign.scenarios,
                                "files, folders or names (default: the library)");
        campaign_app.add_option("--budget", budget, "time limit: 90s, 10m, 8h");
        seeds = campaign_app.add_option("--seeds", seed_count, "total number of seeds")
                    ->check(CLI::Range(std::int64_t{0}, std::int64_t{1'000'000'000'000}));
        campaign_app
            .add_option("--search", campaign.search,
                        "guided: vary the runs that reach rare code; random: only draw seeds "
                        "(default: random, unless --corpus or --since is given)")
            ->check(CLI::IsMember({"guided", "random"}));
        campaign_app
            .add_option("--corpus", campaign.corpus,
                        "begin with the corpus of this campaign folder or file; may be repeated")
            ->allow_extra_args(false);
        campaign_app.add_option("--since", campaign.since,
                                "aim at the lines of the broker that differ from this commit");
        campaign_app.add_option("--seed", seed, "seed of the campaign (default: a new one)");
        campaign_app
            .add_option("-j,--jobs", campaign.jobs,
                        "workers (default: one per usable processor, if their --memory fits)")
            ->check(CLI::Range(1, 1024));
        campaign_app.add_option("--out", campaign.out, "folder for the results")
            ->check(is_folder_name());
        campaign_app.add_flag("--resume", campaign.resume, "continue the campaign in --out");
        campaign_app.add_option("--shard", shard.shard,
                                "I/N: run part I of N, counted from 1 (default: from the "
                                "environment of the job scheduler, if it is a known one)");
        campaign_app.add_option("--shard-index", shard.index, "the part to run, counted from 0");
        campaign_app.add_option("--shard-count", shard.count,
                                "number of parts, with --shard-index");
        campaign_app.add_option("--max-failures", campaign.failures_max,
                                "stop after the chunk that brings this many failing seeds");
        campaign_app.add_flag("--fail-fast", fail_fast,
                              "stop after the first chunk with a failing seed");
        campaign_app.add_option("--timeout", timeout, "time limit of one seed (default 60s)");
        campaign_app.add_option("--memory", campaign.memory_mib,
                                "MiB of address space per worker (default 2048; 0: no limit)");
        campaign_app.add_option("--known", campaign.known, "file of known findings (JSON)");
        add_comparison(campaign_app, campaign.previous, campaign.only_new);
        campaign_app.add_option("--findings-budget", findings_budget,
                                "time limit for writing bundles, and for shrinking (default: none, "
                                "and a tenth of the campaign)");
        campaign_app.add_option("--ci", campaign.ci, "github: annotations on stdout")
            ->check(CLI::IsMember({"github", "none"}));
        campaign_app.add_flag(
            "--no-canaries", no_canaries,
            "skip the planted bugs; a pass then does not show that bugs are found");
        campaign_app.add_flag("--all-canaries", campaign.all_canaries,
                              "build all planted bugs, which takes some minutes (default: one)");
        campaign_app
            .add_option("--tag", campaign.tags, "only scenarios with this tag; may be repeated")
            ->allow_extra_args(false);
        campaign_app.add_flag("--dry-run", campaign.dry_run, "only print the plan");
        campaign_app
            .add_option("--progress", progress,
                        "auto, bar, lines or none; SIGUSR1 prints a line at any time")
            ->check(CLI::IsMember({"auto", "bar", "lines", "none"}));
        campaign_app.add_flag("-q,--quiet", quiet, "same as --progress none");
        merge_app.add_option("folder", merge.inputs.folders, "campaign folders")->required();
        merge_app
            .add_option("--out", merge.out,
                        "folder for the reports (default: the first campaign folder)")
            ->check(is_folder_name());
        merge_app.add_option("--known", merge.inputs.known, "file of known findings (JSON)");
        add_comparison(merge_app, merge.inputs.previous, merge.inputs.only_new);
        merge_app.add_option("--ci", merge.ci, "github: annotations on stdout")
            ->check(CLI::IsMember({"github", "none"}));
        status_app.add_option("folder", status_folder, "campaign folder")->required();
        status_app.add_flag("--json", status_json, "one JSON object on stdout");
        regress_app.add_option("--pin", regress.pin, "add this bundle to the pinned failures");
        regress_app.add_option("--pins", regress.folder, "folder of the pinned failures")
            ->check(is_folder_name());
        // Hide these subcommands from --help: only the campaign uses them, to start child
        // processes.
        worker_app.group("");
        worker_app.add_option("--memory", worker.memory_mib);
        bundle_app.group("");
        bundle_app.add_option("scenario", bundle.scenario)->required();
        bundle_app.add_option("--path", bundle.path);
        bundle_app.add_option("--seed", bundle.seed)->required();
        bundle_app.add_option("--out", bundle.out)->required();
        bundle_app.add_flag("--repro-only", bundle.repro_only);
        map_app.group("");
        map_app.add_option("file", map_path)->required();
        list_app.group("");
        list_app.add_option("scenario", list.scenarios);
        list_app.add_option("--search", search)->required();
        list_app.add_option("--corpus", list.corpus)->allow_extra_args(false);
        list_app.add_option("--budget", budget)->required();
        list_app.add_option("--seed", seed)->required();
    }

    CLI::App& campaign_app;
    CLI::App& merge_app;
    CLI::App& status_app;
    CLI::App& regress_app;
    CLI::App& worker_app;
    CLI::App& bundle_app;
    CLI::App& list_app;
    CLI::App& map_app;
    std::string map_path;
    ListCommand list;
    CampaignCommand campaign;
    MergeCommand merge;
    RegressCommand regress;
    WorkerCommand worker;
    BundleCommand bundle;
    CLI::Option* seeds = nullptr;
    std::int64_t seed_count = 0;
    std::string budget;
    std::string search;
    std::string seed;
    ShardWords shard;
    bool fail_fast = false;
    std::string timeout;
    std::string findings_budget;
    bool no_canaries = false;
    std::string progress = "auto";
    bool quiet = false;
    std::string status_folder;
    bool status_json = false;
};

CampaignCli::CampaignCli(CLI::App& app) : words_{std::make_unique<CampaignWords>(app)} {}
CampaignCli::~CampaignCli() = default;

bool CampaignCli::asked() const {
    return words_->campaign_app.parsed() || words_->merge_app.parsed() ||
           words_->status_app.parsed() || words_->regress_app.parsed() ||
           words_->worker_app.parsed() || words_->bundle_app.parsed() ||
           words_->list_app.parsed() || words_->map_app.parsed();
}

ExitCode CampaignCli::run(const std::vector<std::string>& arguments) const {
    if (words_->worker_app.parsed()) {
        return worker_command(words_->worker);
    }
    if (words_->bundle_app.parsed()) {
        return bundle_command(words_->bundle);
    }
    if (words_->map_app.parsed()) {
        return code_map_command(words_->map_path);
    }
    if (words_->list_app.parsed()) {
        words_->list.budget_ns = budget_or_throw("--budget", words_->budget);
        words_->list.seed = seed_or_throw(words_->seed);
        words_->list.is_guided = words_->search == "guided";
        return list_command(words_->list);
    }
    if (words_->merge_app.parsed()) {
        return merge_command(words_->merge);
    }
    if (words_->status_app.parsed()) {
        return status_command(words_->status_folder, words_->status_json);
    }
    if (words_->regress_app.parsed()) {
        return regress_command(words_->regress);
    }
    CampaignCommand& campaign = words_->campaign;
    if (!words_->budget.empty()) {
        campaign.budget_ns = budget_or_throw("--budget", words_->budget);
    }
    if (words_->seeds->count() > 0) {
        campaign.seeds = static_cast<std::uint64_t>(words_->seed_count);
    }
    if (!words_->seed.empty()) {
        campaign.seed = seed_or_throw(words_->seed);
    }
    if (!words_->timeout.empty()) {
        campaign.timeout_ns = budget_or_throw("--timeout", words_->timeout);
    }
    if (!words_->findings_budget.empty()) {
        campaign.findings_budget_ns = budget_or_throw("--findings-budget", words_->findings_budget);
    }
    ShardWords& words = words_->shard;
    words.has_seed = campaign.seed.has_value();
    bool const named = is_given(arguments, "--shard-index") || is_given(arguments, "--shard-count");
    if (named && !is_given(arguments, "--shard")) {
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
    campaign.failures_max = words_->fail_fast ? 1 : campaign.failures_max;
    campaign.canaries = !words_->no_canaries;
    campaign.progress = progress_style(words_->quiet ? "none" : words_->progress);
    return campaign_command(campaign);
}

}  // namespace brokersim
