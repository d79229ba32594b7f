// Starts a search for each campaign, plays its runs with each bug, and prints the times.
#include "sim/mutants/detection.h"

#include "files/escape.h"
#include "sim/harness/scenario_files.h"
#include "sim/mutants/listed_runs.h"
#include "sim/mutants/measure.h"
#include "sim/mutants/patch_reach.h"
#include "sim/mutants/selection.h"
#include "sim/planted/mutant_build.h"
#include "sim/process/own_executable.h"
#include "sim/process/stop_signal.h"
#include "sim/process/wall_clock.h"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace brokersim {
namespace {

constexpr std::uint64_t searches_usual = 5;

std::expected<std::vector<ListedRuns>, ExitCode> lists_for(const MutantsCommand& command) {
    std::vector<ListedRuns> lists;
    for (const std::string& path : command.run_lists) {
        auto list = ListedRuns::read(path);
        if (!list) {
            say(fmt::format("brokersim: {}\n", list.error()));
            return std::unexpected(ExitCode::cannot_judge);
        }
        lists.push_back(std::move(*list));
    }
    if (!lists.empty()) {
        return lists;
    }
    std::string const executable =
        command.search == "guided" ? search_executable() : own_executable();
    if (executable.empty()) {
        say(fmt::format("brokersim: {}\n", search_is_missing));
        return std::unexpected(ExitCode::unsupported);
    }
    for (std::uint64_t i = 0; i < command.campaigns.value_or(searches_usual); ++i) {
        Program search{executable,
                       {executable, "search", "--search", command.search, "--budget",
                        fmt::format("{}ms", command.budget_ns / 1'000'000), "--seed",
                        fmt::format("{:#x}", campaign_seed(command.seed, i))}};
        if (!command.scenario.empty()) {
            search.words.push_back(command.scenario);
        }
        lists.emplace_back(std::move(search));
    }
    return lists;
}

/// The results of all campaigns for one bug.
struct Detection {
    const Prepared& bug;
    const std::vector<CampaignOutcome>& outcomes;
    bool is_unreached = false;

    /// By campaign; infinite: not found.
    [[nodiscard]] std::vector<double> seconds() const {
        std::vector<double> all;
        for (const CampaignOutcome& outcome : outcomes) {
            all.push_back(outcome.found ? static_cast<double>(outcome.run.cpu_ns) / second_ns
                                        : std::numeric_limits<double>::infinity());
        }
        return all;
    }
    [[nodiscard]] double median() const {
        std::vector<double> all = seconds();
        std::ranges::sort(all);
        return all[all.size() / 2];
    }
    [[nodiscard]] std::ptrdiff_t found() const {
        return std::ranges::count(outcomes, true, &CampaignOutcome::found);
    }
    /// nullptr: no campaign found it.
    [[nodiscard]] const CampaignOutcome* first() const {
        auto const at = std::ranges::find(outcomes, true, &CampaignOutcome::found);
        return at == outcomes.end() ? nullptr : &*at;
    }
};

std::string seconds_text(double seconds) {
    return std::isinf(seconds) ? "-" : fmt::format("{:.1f}", seconds);
}

std::string detection_line(const Detection& detection) {
    std::vector<std::string> each;
    std::ranges::transform(detection.seconds(), std::back_inserter(each), seconds_text);
    const CampaignOutcome* const first = detection.first();
    return fmt::format("{:<6}{:<34}{:>3}/{:<3}{:>9}  {:<18}{}", detection.bug.patch.id,
                       detection.bug.patch.name, detection.found(), detection.outcomes.size(),
                       seconds_text(detection.median()),
                       first != nullptr         ? first->first.violated.front()
                       : detection.is_unreached ? "never reached"
                                                : "-",
                       fmt::join(each, " "));
}

std::string detection_json(const Detection& detection) {
    // JSON has no infinity, so the library writes null.
    nlohmann::ordered_json json = {{"type", "detection"},
                                   {"id", detection.bug.patch.id},
                                   {"name", detection.bug.patch.name},
                                   {"campaigns", detection.outcomes.size()},
                                   {"found", detection.found()},
                                   {"median_s", detection.median()},
                                   {"seconds", detection.seconds()},
                                   {"never_reached", detection.is_unreached}};
    if (const CampaignOutcome* const first = detection.first()) {
        json["detector"] = first->first.violated.front();
        json["scenario"] = first->run.path;
        json["seed"] = fmt::format("{:#x}", first->run.seed);
    }
    return json.dump(-1, ' ', false, nlohmann::ordered_json::error_handler_t::replace);
}

ExitCode tell_detection(Detection detection, std::vector<ListedRuns>& lists,
                        const MutantsCommand& command) {
    ExitCode code = detection.found() > 0 ? ExitCode::ok : ExitCode::finding;
    const PatchFile& patch = detection.bug.patch;
    for (const CampaignOutcome& outcome : detection.outcomes) {
        if (!outcome.trouble.empty()) {
            say(fmt::format("brokersim: {}: {}\n", patch.name, outcome.trouble));
            code = worse(code, ExitCode::environment);
        }
    }
    if (code == ExitCode::finding && !patch.is_catalogued()) {
        auto const reached = reaches_patch(lists, patch);
        detection.is_unreached = reached && !*reached;
        say(reached ? ""
                    : fmt::format("brokersim: cannot tell whether a run reached {}: {}\n",
                                  patch.name, reached.error()));
    }
    if (command.json) {
        print_json_line(detection_json(detection));
    } else {
        print_line(detection_line(detection));
    }
    return code;
}

}  // namespace

ExitCode measure_detection(const std::vector<PatchFile>& patches, const MutantsCommand& command) {
    auto lists = lists_for(command);
    if (!lists) {
        return lists.error();
    }
    ExitCode code = ExitCode::ok;
    std::vector<Prepared> bugs;
    std::vector<Measurement> measurements;
    for (Prepared& one : prepare_executables(patches, own_executable())) {
        if (one.readiness != Readiness::ready) {
            say(fmt::format("brokersim: {}: {}\n", one.patch.name, one.why));
            code = worse(code, exit_code_of(one.readiness));
            continue;
        }
        measurements.push_back({one.executable, "", UINT64_MAX});
        bugs.push_back(std::move(one));
    }
    StopSignal const stop;
    MeasureOptions options;
    options.clean = own_executable();
    options.campaigns = lists->size();
    options.jobs = command.jobs > 0 ? command.jobs : count_workers(options.memory_mib).workers;
    options.stop = [&stop] { return stop.asked(); };
    options.listed = [&](std::uint64_t campaign, std::uint64_t index) {
        return (*lists)[campaign].at(index);
    };
    auto const outcomes = Measurer{measurements, options}.run([](auto&&...) {});
    if (stop.asked()) {
        say("stopped: nothing was measured\n");
        return stop.exit_code();
    }
    if (std::ranges::any_of(*lists, &ListedRuns::has_failed)) {
        say("brokersim: the search failed on the broker without a bug; nothing was measured\n");
        return worse(code, ExitCode::cannot_judge);
    }
    if (!command.json && !bugs.empty()) {
        print_line(fmt::format("{:<6}{:<34}{:<7}{:>9}  {:<18}{}", "id", "name", " found",
                               "median s", "first detector", "processor seconds by campaign"));
    }
    for (std::size_t i = 0; i < bugs.size(); ++i) {
        code = worse(code, tell_detection({bugs[i], outcomes[i]}, *lists, command));
    }
    return code;
}

}  // namespace brokersim
