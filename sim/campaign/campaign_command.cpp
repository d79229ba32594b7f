// Prepares a campaign, shows its progress, and ends it.
#include "sim/campaign/campaign_command.h"

#include "files/output.h"
#include "sim/campaign/background.h"
#include "sim/campaign/campaign_folder.h"
#include "sim/campaign/campaign_pins.h"
#include "sim/campaign/corpus_folder.h"
#include "sim/campaign/driver.h"
#include "sim/campaign/earlier_attempts.h"
#include "sim/campaign/kept_scenarios.h"
#include "sim/campaign/prepare.h"
#include "sim/campaign/prepare_search.h"
#include "sim/campaign/progress.h"
#include "sim/campaign/publish.h"
#include "sim/campaign/status.h"
#include "sim/harness/scenario_files.h"
#include "sim/process/stop_signal.h"
#include "sim/process/wall_clock.h"
#include "sim/process/worker_count.h"

#include <fmt/core.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <cstring>
#include <filesystem>
#include <optional>
#include <unistd.h>

namespace brokersim {
namespace {

namespace files = std::filesystem;

/// Time for shrinking: a tenth of the time that the seeds took, but at least ten seconds.
std::int64_t shrinking_time(std::int64_t elapsed_ns) {
    constexpr std::int64_t least = 10'000'000'000;
    return std::max(elapsed_ns / 10, least);
}

std::string host_name() {
    char name[256] = "";
    gethostname(name, sizeof name - 1);
    std::string host{name};
    std::replace(host.begin(), host.end(), '/', '-');
    return host;
}

/// The number of the shard's next attempt, which equals the count of its result files in `folder`.
std::uint32_t next_attempt(const std::string& folder, const std::string& shard) {
    std::uint32_t attempts = 0;
    std::error_code error;
    for (const files::directory_entry& entry : files::directory_iterator{folder, error}) {
        std::string const name = entry.path().filename().string();
        attempts += name.starts_with(shard) && is_result_file(name) ? 1U : 0U;
    }
    return attempts;
}

std::string reason_of(DriverEnd end) {
    switch (end) {
        case DriverEnd::done:
            return "done";
        case DriverEnd::budget:
            return "budget";
        case DriverEnd::stopped:
            return "signal";
        case DriverEnd::disk_full:
            return "disk full";
        case DriverEnd::no_process:
            return "cannot start another process";
        case DriverEnd::failures:
            return "failure limit reached";
    }
    return "";
}

/// The number of workers: --jobs, or as many as the machine fits. Prints a note if the memory limit
/// leaves processors idle.
std::uint32_t choose_workers(const CampaignCommand& command, const reports::Manifest& manifest) {
    if (command.jobs > 0) {
        return command.jobs;
    }
    WorkerCount const count = count_workers(manifest.memory_mib.value_or(default_worker_mib));
    if (count.workers < count.processors) {
        say(
            fmt::format("brokersim: the memory limit has room for workers on {} of {} processors; "
                        "a smaller --memory makes room for more\n",
                        count.workers, count.processors));
    }
    return count.workers;
}

std::string workers_text(std::uint32_t workers) {
    return fmt::format("{} {}", workers, workers == 1 ? "worker" : "workers");
}

DriverOptions driver_options(const CampaignCommand& command, const PreparedCampaign& campaign,
                             const StopSignal& stop) {
    DriverOptions options;
    options.jobs = choose_workers(command, campaign.manifest);
    options.budget_ns = campaign.budget_ns;
    options.seed_timeout_ns = campaign.manifest.timeout_ns.value_or(options.seed_timeout_ns);
    options.memory_mib = campaign.manifest.memory_mib.value_or(options.memory_mib);
    options.failures_max = command.failures_max;
    continue_after(campaign.before, campaign.manifest, campaign.spent_ns, options);
    options.stop = [&stop] { return stop.asked(); };
    return options;
}

PublishOptions publish_options(const CampaignCommand& command, const PreparedCampaign& campaign) {
    PublishOptions options;
    options.known_path = campaign.manifest.known;
    options.kept_in = campaign.folder;
    options.whole = campaign.manifest.shards == 1;
    options.ci = command.ci;
    return options;
}

/// Opens the result file of this attempt and returns its path; prints why it cannot.
std::optional<std::string> begin_results(const PreparedCampaign& campaign, ResultFile& results) {
    std::string const shard = shard_name(campaign.manifest);
    std::uint32_t const attempt = next_attempt(campaign.folder, shard);
    std::string const host = host_name();
    std::string path =
        fmt::format("{}/{}.a{}.{}.{}.jsonl", campaign.folder, shard, attempt, host, getpid());
    if (!results.open(path) ||
        !results.append(reports::start_line(campaign.manifest, host, getpid(), attempt))) {
        say(fmt::format("brokersim: cannot write {}: {}\n", path, std::strerror(errno)));
        return std::nullopt;
    }
    return path;
}

/// Replays the pinned failures, and returns whether their results were written. Replays that a
/// signal interrupts do not count, so the campaign repeats them when it is resumed.
bool play_pins(const PreparedCampaign& campaign, ResultFile& results, const StopSignal& stop,
               DriverState& state) {
    std::vector<reports::PinResult> const pins =
        replay_open_pins(campaign.manifest, campaign.before, stop);
    return stop.asked() || std::ranges::all_of(pins, [&](const reports::PinResult& pin) {
               reports::add_pin(state.pins, pin);
               return results.append(reports::to_json(pin));
           });
}

/// Returns " part 3 of 16" for a sharded campaign, else "".
std::string part_text(const reports::Manifest& manifest) {
    return manifest.shards == 1
               ? ""
               : fmt::format("  part {} of {}", manifest.shard + 1, manifest.shards);
}

}  // namespace

ExitCode campaign_command(const CampaignCommand& command) {
    hold_progress_signal();
    if (command.seeds == std::uint64_t{0}) {
        say("brokersim: zero seeds: nothing to run\n");
        return ExitCode::nothing_ran;
    }
    if (!command.resume && !command.seeds && !command.budget_ns) {
        say("brokersim: a campaign needs an end: --seeds N or --budget 8h\n");
        return ExitCode::usage;
    }
    PreparedCampaign prepared;
    if (ExitCode const ready = prepare_campaign(command, prepared); ready != ExitCode::ok) {
        return ready;
    }
    if (ExitCode const ready = prepare_search(command, prepared); ready != ExitCode::ok) {
        return ready;
    }
    const std::string& folder = prepared.folder;
    const reports::Manifest& manifest = prepared.manifest;
    reports::Background const background = background_of(manifest, prepared.known);
    if (command.dry_run) {
        show_plan(prepared);
        say(workers_text(choose_workers(command, manifest)) + "\n");
        say(manifest.note.empty() ? "" : fmt::format("{}\n", manifest.note));
        say(manifest.shards == 1
                ? ""
                : fmt::format("{} ({})\n", part_text(manifest),
                              command.shard.rule.empty() ? folder : command.shard.rule));
        return ExitCode::ok;
    }
    if (command.resume) {
        keep_options(command, folder);
    }
    if (!prepared.is_begun) {
        if (ExitCode const begun = begin_folder(command, prepared); begun != ExitCode::ok) {
            return begun;
        }
    }
    if (!manifest.note.empty()) {
        say(fmt::format("brokersim: {}\n", manifest.note));
    }
    if (prepared.is_used_up) {
        say(fmt::format("its time is used up; to go on for another hour:\n    {} --budget 1h\n",
                        resume_command(folder, manifest.shard, manifest.shards)));
    }
    StopSignal stop;
    stop.defer_hangup();
    ResultFile results;
    std::optional<std::string> const path = begin_results(prepared, results);
    if (!path) {
        return ExitCode::environment;
    }
    DriverOptions driving = driver_options(command, prepared, stop);
    driving.background = background;
    say(fmt::format("campaign {}  seed {:#x}  {} scenarios{}  {}\n", folder, manifest.campaign_seed,
                    manifest.scenarios.size(), part_text(manifest), workers_text(driving.jobs)));
    // A pinned failure that is back is reported at once.
    if (manifest.shard == 0 && !play_pins(prepared, results, stop, driving.before)) {
        say(fmt::format("brokersim: cannot write {}: {}\n", *path, std::strerror(errno)));
        return ExitCode::environment;
    }
    reports::Manifest played = manifest;
    for (reports::CampaignScenario& one : played.scenarios) {
        one.path = kept_path(folder, manifest, one.path);
    }
    std::optional<GuidedSearch> search;
    if (prepared.search) {
        driving.search = &search.emplace(played, prepared.before, *prepared.search,
                                         shard_corpus_path(folder, manifest));
    }
    Driver driver{played, results, std::move(driving)};
    std::int64_t const total_ns =
        prepared.budget_ns == 0 ? 0 : prepared.spent_ns + prepared.budget_ns;
    Progress progress{folder, manifest, total_ns, command.progress};
    std::uint64_t const seeds_before = driver.state().seeds;
    DriverEnd const end =
        driver.run([&](const DriverState& state) { progress.tell(state, "fuzz"); });
    progress.last(driver.state(), "publish");
    if (end == DriverEnd::disk_full) {
        progress.last(driver.state(), "over", reason_of(end));
        say(
            fmt::format("brokersim: the disk is full; the results in {} are intact, and --resume "
                        "continues it\n",
                        *path));
        return ExitCode::environment;
    }
    results.append(reports::end_line(reason_of(end), driver.state().seeds - seeds_before));
    reports::Merge merge;
    if (!add_results(folder, merge)) {
        return ExitCode::environment;
    }
    PublishOptions options = publish_options(command, prepared);
    options.background = background;
    if (end == DriverEnd::stopped) {
        constexpr std::int64_t a_moment = second_ns / 2;
        options.bundles_ns = a_moment;
    } else {
        options.bundles_ns = command.findings_budget_ns.value_or(options.bundles_ns);
        options.shrink_ns =
            command.findings_budget_ns.value_or(shrinking_time(driver.state().elapsed_ns));
        options.stop = &stop;
    }
    ExitCode code = publish(folder, merge, manifest, options);
    if (stop.asked()) {
        say(fmt::format("stopped; to go on:\n    {}\n",
                        resume_command(folder, manifest.shard, manifest.shards)));
        code = worse(code, stop.exit_code());
    } else if (end == DriverEnd::no_process) {
        code = worse(code, ExitCode::environment);
    }
    progress.last(driver.state(), "over", reason_of(stop.asked() ? DriverEnd::stopped : end));
    return code;
}

ExitCode status_command(const std::string& folder, bool json) {
    bool absent = false;
    auto const status = read_status(folder, absent);
    if (absent) {
        say(
            fmt::format("brokersim: {} has no status.json: not a campaign, or one that has just "
                        "begun\n",
                        folder));
        return ExitCode::usage;
    }
    if (!status) {
        say(fmt::format("brokersim: {}; a campaign that runs writes it again soon\n",
                        status.error()));
        return ExitCode::cannot_judge;
    }
    if (json) {
        print_json_line(status->json);
    } else {
        print_text(status->text);
    }
    return ExitCode::ok;
}

}  // namespace brokersim
