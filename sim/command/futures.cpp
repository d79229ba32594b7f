// Reruns a run with new random choices after chosen events, and prints the failure rates.
#include "sim/command/futures.h"

#include "files/installation.h"
#include "files/output.h"
#include "reports/diagnosis/headline.h"
#include "sim/findings/run_text.h"
#include "sim/inspect/step_text.h"
#include "sim/process/exit_code.h"
#include "sim/process/print.h"
#include "sim/process/workers.h"
#include "sim/run/futures.h"

#include <fmt/format.h>

#include <algorithm>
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
            event_line(fault.event, fault.time_ns - timeline.origin_ns,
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
    Inspector inspector{{.lines = {after.event, after.event},
                         .on_step = [&](const Step& step) { lines = step_text(step, {}); }}};
    run_subject(subject, inspector.attached());
    return lines;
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

}  // namespace brokersim
