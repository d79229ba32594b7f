// `brokersim campaign`, `merge`, `status` and `regress`, and the hidden commands of a search.
#include "files/output.h"
#include "files/write_file.h"
#include "sim/campaign/driver.h"
#include "sim/campaign/merge_parts.h"
#include "sim/campaign/pins.h"
#include "sim/campaign/search_listing.h"
#include "sim/command/command_line.h"
#include "sim/coverage/code_map.h"
#include "sim/process/environment.h"
#include "sim/process/print.h"
#include "sim/process/worker_count.h"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <cstdint>
#include <string>
#include <vector>

namespace brokersim {
namespace {

ExitCode run_campaign(const CampaignOptions& options) {
    hold_progress_signal();
    PreparedCampaign const campaign = prepare_campaign(options);
    const std::string& folder = campaign.folder;
    const reports::Manifest& manifest = campaign.manifest;
    std::uint32_t const jobs = campaign.runner(options).workers();
    if (std::uint32_t const processors = count_workers().processors;
        options.runner.jobs == 0 && jobs < processors) {
        warn(
            "the memory limit has room for workers on {} of {} processors; a smaller --memory "
            "makes room for more",
            jobs, processors);
    }
    if (!manifest.note.empty()) {
        warn("{}", manifest.note);
    }
    std::string const workers = fmt::format("{} {}", jobs, jobs == 1 ? "worker" : "workers");
    std::string const part =
        manifest.shards == 1 ? ""
                             : fmt::format("  part {} of {}", manifest.shard + 1, manifest.shards);
    if (options.dry_run) {
        show_plan(campaign);
        say(workers + "\n");
        say(part.empty() ? ""
                         : fmt::format("{} ({})\n", part,
                                       options.shard.rule.empty() ? folder : options.shard.rule));
        return ExitCode::ok;
    }
    std::string const resume = resume_command(folder, manifest.shard, manifest.shards);
    if (campaign.budget_ns == 0) {
        say("its time is used up; to go on for another hour:\n    {} --budget 1h\n", resume);
    }
    std::signal(SIGPIPE, SIG_IGN);  // a night outlasts the reader of its progress
    StopSignal stop;
    stop.defer_hangup();
    say("campaign {}  seed {:#x}  {} scenarios{}  {}\n", folder, manifest.campaign_seed,
        manifest.scenarios.size(), part, workers);
    ShardState state;
    std::string reason;
    {  // its workers end before the results take their memory
        Driver driver{options, campaign, stop};
        reason = driver.run();
        state = driver.state();
    }

    PublishOptions publishing{.background = campaign.background,
                              .known_path = manifest.known,
                              .kept_in = folder,
                              .bundles_ns = second_ns / 2,
                              .whole = manifest.shards == 1,
                              .ci = options.ci};
    if (reason != "signal") {
        publishing.bundles_ns = options.findings_budget_ns.value_or(INT64_MAX);
        publishing.shrink_ns =
            options.findings_budget_ns.value_or(std::max(state.elapsed_ns / 10, 10 * second_ns));
        publishing.stop = &stop;
    }
    reports::Merge results;
    add_results(folder, results);
    ExitCode const code = publish(folder, results, manifest, publishing);
    write_status(folder, manifest, state, "over", stop.asked() ? "signal" : reason);
    if (stop.asked()) {
        say("stopped; to go on:\n    {}\n", resume);
        return worse(code, stop.exit_code());
    }
    return reason == Driver::refused ? worse(code, ExitCode::environment) : code;
}

/// The options that `campaign` and `merge` share.
void add_report_options(CLI::App& command, std::string& known, std::string& previous,
                        bool& only_new, std::string& ci) {
    command.add_option("--known", known, "file of known findings (JSON)");
    command.add_option("--previous", previous,
                       "compare with this campaign: its folder or its summary.json");
    command
        .add_flag("--only-new", only_new, "tolerate the bugs that the previous campaign had, too")
        ->needs("--previous");
    command.add_option("--ci", ci, "github: annotations on stdout")
        ->check(CLI::IsMember({"github", "none"}));
}

void add_campaign_command(CommandLine& line) {
    static CampaignOptions campaign;
    static ShardWords words;
    static bool fail_fast = false;

    static bool quiet = false;
    CLI::App& command = line.add("campaign", "run many seeds of many scenarios in parallel", [&] {
        words.has_seed = campaign.seed.has_value();
        bool const named = line.is_given("--shard-index") || line.is_given("--shard-count");
        if (named && !line.is_given("--shard")) {
            words.shard.clear();  // --shard came from BROKERSIM_SHARD; the command line wins
        }
        auto const shard = find_shard(words, environment);
        if (!shard) {
            throw CLI::ValidationError("--shard", shard.error());
        }
        require_written(confirm_shard(*shard, environment), "TEST_SHARD_STATUS_FILE");
        campaign.shard = *shard;
        campaign.failures_max = fail_fast ? 1 : campaign.failures_max;
        campaign.runner.progress = quiet ? "none" : campaign.runner.progress;
        return run_campaign(campaign);
    });
    command.add_option("scenario", campaign.selection.names,
                       "files, folders or names (default: the library)");
    add_time(command, "--budget", campaign.budget_ns, "time limit: 90s, 10m, 8h");
    add_count(command, "--seeds", campaign.seeds, 1'000'000'000'000, "total number of seeds");
    command
        .add_option("--search", campaign.search,
                    "guided: also report the code that no run reached, and keep a corpus "
                    "(default: random, unless --corpus or --since is given)")
        ->check(CLI::IsMember({"guided", "random"}));
    command
        .add_option("--corpus", campaign.corpus,
                    "begin with the corpus of this campaign folder or file; may be repeated")
        ->allow_extra_args(false);
    command.add_option("--since", campaign.since,
                       "list the lines of the broker that differ from this commit, and that no "
                       "run reached");
    add_seed(command, campaign.seed, "seed of the campaign (default: a new one)");
    add_runner_options(command, campaign.runner, campaign.runner.limited());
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
    add_report_options(command, campaign.known, campaign.previous, campaign.only_new, campaign.ci);
    add_time(command, "--findings-budget", campaign.findings_budget_ns,
             "time limit for writing bundles, and for shrinking (default: none, "
             "and a tenth of the campaign)");
    command.add_flag("--no-canaries", campaign.no_canaries,
                     "skip the planted bugs; a pass then does not show that bugs are found");
    command.add_flag("--all-canaries", campaign.all_canaries,
                     "build all planted bugs, which takes some minutes (default: one)");
    add_tags(command, campaign.selection.tags);
    command.add_flag("--dry-run", campaign.dry_run, "only print the plan");
    command.add_flag("-q,--quiet", quiet, "same as --progress none");
    take_from_environment(command);
}
void add_merge_command(CommandLine& line) {
    static MergeInputs inputs;
    static std::string out;
    static std::string ci;
    CLI::App& command = line.add("merge", "merge the results of all shards into one report", [] {
        return merge_parts(inputs, out.empty() ? inputs.folders.front() : out, ci);
    });
    command.add_option("folder", inputs.folders, "campaign folders")->required();
    add_folder(command, "--out", out,
               "folder for the reports (default: the first campaign folder)");
    add_report_options(command, inputs.known, inputs.previous, inputs.only_new, ci);
}

void add_status_command(CommandLine& line) {
    static std::string folder;
    static bool json = false;
    CLI::App& command = line.add("status", "show the progress of a campaign", [] {
        StatusTexts const status = read_status(folder);
        json ? print_json_line(status.json) : print_text(status.text);
        return ExitCode::ok;
    });
    command.add_option("folder", folder, "campaign folder")->required();
    command.add_flag("--json", json, "one JSON object on stdout");
}

void add_regress_command(CommandLine& line) {
    static std::string bundle;
    static std::string folder = usual_pins;
    static RunnerOptions options;
    CLI::App& command = line.add("regress", "replay the pinned failures", [] {
        if (!bundle.empty()) {
            pin_failure(bundle, folder);
            return ExitCode::ok;
        }
        Runner runner{options};
        std::vector<reports::PinResult> const pins = replay_pins(find_pins(folder), "", runner);
        if (pins.empty()) {
            fail_with(ExitCode::nothing_ran, "no pinned failure below {}", folder);
        }
        return code_of(pins);
    });
    command.add_option("--pin", bundle, "add this bundle to the pinned failures");
    add_folder(command, "--pins", folder, "folder of the pinned failures");
    add_runner_options(command, options, options);
    command.footer(
        "Exit codes: 0 every pinned failure is gone, 1 one is back, 5 there is no pin, 6 a pin is "
        "stale.");
}

void add_search_commands(CommandLine& line) {
    static std::string path;  // where the build stores the map of brokersim-search
    line.add("code-map", "",
             [] {
                 require_written(write_file(path, write_code_map(map_own_code())), path);
                 return ExitCode::ok;
             })
        .add_option("file", path)
        ->required();

    static CampaignOptions search;
    CLI::App& command = line.add("search", "", [] {
        list_search(search);
        return ExitCode::ok;
    });
    command.add_option("scenario", search.selection.names);
    add_time(command, "--budget", search.budget_ns, "")->required();
    add_seed(command, search.seed, "")->required();
}

}  // namespace

void add_campaign_commands(CommandLine& line) {
    add_campaign_command(line);
    add_merge_command(line);
    add_status_command(line);
    add_regress_command(line);
    add_search_commands(line);
}

}  // namespace brokersim
