// Reruns a run with new random choices after chosen events, and prints the failure rates.
#include "sim/command/futures.h"

#include "files/installation.h"
#include "files/output.h"
#include "reports/diagnosis/headline.h"
#include "reports/results/stored_members.h"
#include "sim/findings/event_log.h"
#include "sim/findings/run_text.h"
#include "sim/process/exit_code.h"
#include "sim/process/print.h"
#include "sim/process/workers.h"
#include "sim/run/futures.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {
namespace {

/// Lists the faults that began between two points of the failure-rate curve.
std::string faults_between(const Subject& subject, const reports::FuturesAfter& before,
                           const reports::FuturesAfter& after) {
    constexpr std::size_t lines_max = 8;
    reports::Timeline timeline;
    run_subject(subject, {.timeline = &timeline, .excerpt = ExcerptOptions{}});
    std::erase_if(timeline.faults, [&](const reports::Fault& fault) {
        return !fault.effective || fault.event <= before.event || fault.event > after.event;
    });
    if (timeline.faults.size() > lines_max) {
        return fmt::format("{} faults began between them\n", timeline.faults.size());
    }
    std::ranges::stable_sort(timeline.faults, {}, &reports::Fault::event);
    std::string lines;
    for (const reports::Fault& fault : timeline.faults) {
        lines +=
            event_line(fault.event, fault.time_ns,
                       fmt::format("fault {}{}{}", fault.kind, fault.nodes.empty() ? "" : " on n",
                                   fmt::join(fault.nodes, ", n")));
    }
    return lines;
}

/// The log lines of the event at which the failure rate jumps. If the rise spans several events,
/// the faults that began during it.
std::string deciding_lines(const Subject& subject, const reports::FutureCurve& curve) {
    if (curve.step == 0) {
        return "";
    }
    const reports::FuturesAfter& before = curve.points[curve.before];
    const reports::FuturesAfter& after = curve.points[curve.step];
    if (after.event - before.event > 1) {
        return faults_between(subject, before, after);
    }
    std::string lines;
    EventLog events{[&](std::string_view line) { lines += line; }};
    events.print({after.event, after.event});
    run_subject(subject, {.sink = &events, .diagnose = false});
    // The start of a network fault appears in no broker's log.
    return lines.empty() ? faults_between(subject, before, after) : lines;
}

/// Whether the judge needs the brokers' log end offsets to detect this anomaly. A rerun that
/// changes the set of voters records no such offsets at all.
bool needs_log_ends(reports::Code code) {
    return code == reports::Code::hw_ahead || code == reports::Code::ack_before_durable ||
           code == reports::Code::committed_truncated;
}

std::string next_command(const Subject& subject, const reports::FutureCurve& curve) {
    if (curve.step == 0) {
        return fmt::format("to explain it:\n    {} explain {}\n", program_call(),
                           subject.as_typed());
    }
    return fmt::format("to look around there:\n    {} replay {} --log full --window {}..{}\n",
                       program_call(), subject.as_typed(), curve.points[curve.before].event,
                       curve.points[curve.step].event + 20);
}

}  // namespace

reports::FutureCurve find_decision(const Subject& subject, const RunResult& result,
                                   std::uint64_t runs, const StopSignal& stop) {
    FutureOptions options{.runs = runs, .last = failed_at(result), .plan = subject.recorded_plan()};
    // If the clients saw an anomaly, a rerun counts as failed only if it shows the same anomaly,
    // because an invariant may break long before the damage is certain.
    const std::vector<reports::Finding>& anomalies = result.judgement.anomalies;
    bool const counts_damage = !anomalies.empty() && !needs_log_ends(anomalies.front().code);
    auto const fails = [&](const RunResult& future) {
        return counts_damage ? future.judgement.count(anomalies.front().code) > 0
                             : future.violates(result.violated.front());
    };
    // A rerun that hangs is just left out of the count, so its time limit can be shorter than the
    // scenario's.
    constexpr std::int64_t ns_per_event_max = 20'000;
    std::int64_t const limit_ns =
        std::min(subject.scenario.run.wall_limit.nanoseconds(),
                 static_cast<std::int64_t>(result.events) * ns_per_event_max);
    options.count = [&](reports::FuturesAfter& point, const PlayFuture& play) {
        std::vector<std::string> const answers = run_isolated(
            point.runs,
            [&](std::uint64_t number, RunWatch& watch) {
                return fails(play(number, &watch)) ? "fails" : "holds";
            },
            limit_ns, stop);
        point.failed = static_cast<std::uint64_t>(std::ranges::count(answers, "fails"));
        point.runs =
            point.failed + static_cast<std::uint64_t>(std::ranges::count(answers, "holds"));
    };
    options.stops = [&] { return stop.asked(); };
    reports::FutureCurve curve = draw_futures(subject.scenario, subject.seed, options);
    curve.deciding_lines = deciding_lines(subject, curve);
    curve.failure =
        counts_damage ? reports::worst_client_damage(result.judgement) : failure_sentence(result);
    return curve;
}

ExitCode replay_inevitable(const Subject& subject, std::uint64_t runs) {
    RunResult const result = run_subject(subject);
    if (result.verdict != RunVerdict::fail) {
        fail_with(ExitCode::usage, "--inevitable: this run does not fail");
    }
    say(failure_text(result));
    StopSignal const stop;
    reports::FutureCurve const curve = find_decision(subject, result, runs, stop);
    if (subject.json) {
        print_json_line(reports::futures_json(curve));
    } else {
        print_text(fmt::format(
            "{}\nhow often does that happen if everything after an event is drawn "
            "anew, in {} futures each?\n{}{}\n{}{}",
            curve.failure, runs, reports::futures_table(curve), reports::futures_sentence(curve),
            curve.deciding_lines, next_command(subject, curve)));
    }
    return stop.asked() ? stop.exit_code() : ExitCode::ok;
}
ExitCode replay_branches(const Subject& subject, std::uint64_t event, std::uint64_t branches) {
    // This plays no event after the branch, because the run may hang there.
    EventLog events;
    events.until(event);
    try {
        std::uint64_t const last =
            run_subject(subject, {.observer = &events, .diagnose = false}).events;
        fail_with(ExitCode::usage, "--branch-at {}: the run has {} events", event, last);
    } catch (const RunLeft&) {
        // the run goes on after it
    }
    StopSignal const stop;
    auto const first_broken = [&](std::uint64_t number, RunWatch& watch) {
        RunResult const result = run_once(subject.scenario, subject.seed,
                                          {.diagnose = false,
                                           .plan = subject.recorded_plan(),
                                           .branch = {event, number + 1},
                                           .watch = &watch});
        return result.verdict == RunVerdict::fail ? result.violated.front() : "";
    };
    std::vector<std::string> rules =
        run_isolated(branches, first_broken, subject.scenario.run.wall_limit.nanoseconds(), stop);
    std::size_t const runs = rules.size();
    std::erase(rules, "");
    std::map<std::string, std::uint64_t> by_rule;
    for (const std::string& rule : rules) {
        ++by_rule[rule];
    }
    if (subject.json) {
        print_json_line(reports::json_text({{"v", 1},
                                            {"type", "branches"},
                                            {"event", event},
                                            {"runs", runs},
                                            {"failed", rules.size()},
                                            {"first_broken", by_rule}}));
    } else {
        print_line(
            fmt::format("fails in {} of {} suffixes after event {}", rules.size(), runs, event));
        for (const auto& [rule, failed] : by_rule) {
            print_line(fmt::format("  {} first in {}", rule, failed));
        }
    }
    if (!rules.empty() && !subject.is_unseen()) {
        say("to find the event that decides it:\n    {} replay {} --inevitable\n", program_call(),
            subject.as_typed());
    }
    return stop.asked() ? stop.exit_code() : ExitCode::ok;
}

}  // namespace brokersim
