// Reruns a run with new random choices, and counts the reruns by the first rule that they break.
#include "sim/command/branches.h"

#include "files/escape.h"
#include "files/installation.h"
#include "files/output.h"
#include "sim/harness/event_log.h"
#include "sim/harness/scenario_files.h"
#include "sim/process/pool.h"
#include "sim/run.h"

#include <fmt/format.h>

#include <map>

namespace brokersim {
namespace {

/// If the run ends at `event` or earlier, returns its number of events. Plays no later event,
/// because the run may hang there.
std::optional<std::uint64_t> earlier_end(const Subject& subject, std::uint64_t event) {
    EventLog events;
    events.until(event);
    RunOptions options;
    options.plan = subject.recorded_plan();
    options.diagnose = false;
    options.observer = &events;
    try {
        return run_subject(subject, options).events;
    } catch (const RunLeft&) {
        return std::nullopt;
    }
}

struct BranchCounts {
    std::uint64_t runs = 0;
    std::uint64_t failed = 0;
    std::map<std::string, std::uint64_t> first_broken;  // failed branches per first violated rule
};

BranchCounts count_branches(const Subject& subject, std::uint64_t event, std::uint64_t branches,
                            const StopSignal& stop) {
    auto const first_broken = [&](std::uint64_t number, RunWatch& watch) {
        RunOptions options;
        options.plan = subject.recorded_plan();
        options.diagnose = false;
        options.branch = Branch{event, number + 1};
        options.watch = &watch;
        RunResult const result = run_once(subject.scenario, subject.seed, options);
        return result.verdict == RunVerdict::fail ? result.violated.front() : "";
    };
    BranchCounts counts;
    for (const std::string& rule : run_isolated(
             branches, first_broken, subject.scenario.run.wall_limit.nanoseconds(), stop)) {
        ++counts.runs;
        if (!rule.empty()) {
            ++counts.failed;
            ++counts.first_broken[rule];
        }
    }
    return counts;
}

std::string branches_json(const BranchCounts& counts, std::uint64_t event) {
    std::vector<std::string> rules;
    for (const auto& [rule, runs] : counts.first_broken) {
        rules.push_back(fmt::format("{}:{}", json_quoted(rule), runs));
    }
    return fmt::format(
        R"({{"v":1,"type":"branches","event":{},"runs":{},"failed":{},"first_broken":{{{}}}}})",
        event, counts.runs, counts.failed, fmt::join(rules, ","));
}

}  // namespace

ExitCode replay_branches(const Subject& subject, std::uint64_t event, std::uint64_t branches) {
    if (std::optional<std::uint64_t> const events = earlier_end(subject, event)) {
        say(fmt::format("brokersim: --branch-at {}: the run has {} events\n", event, *events));
        return ExitCode::usage;
    }
    StopSignal const stop;
    BranchCounts const counts = count_branches(subject, event, branches, stop);
    if (subject.json) {
        print_json_line(branches_json(counts, event));
    } else {
        print_line(fmt::format("fails in {} of {} suffixes after event {}", counts.failed,
                               counts.runs, event));
        for (const auto& [rule, runs] : counts.first_broken) {
            print_line(fmt::format("  {} first in {}", rule, runs));
        }
    }
    if (counts.failed > 0 && !subject.is_unseen()) {
        say(fmt::format("to find the event that decides it:\n    {} replay {} --inevitable\n",
                        program_call(), subject.as_typed()));
    }
    return stop.asked() ? stop.exit_code() : ExitCode::ok;
}

}  // namespace brokersim
