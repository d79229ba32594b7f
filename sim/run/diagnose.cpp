// Finds the cause of a failure from its story and from a second run without one kind of fault.
#include "sim/run/diagnose.h"

#include "faults/mutant_table.h"
#include "reports/check.h"
#include "reports/diagnosis/explain.h"
#include "reports/results/groups.h"
#include "sim/run/ddmin.h"
#include "sim/run/linked_broker.h"
#include "sim/run/play.h"

#include <fmt/core.h>

#include <algorithm>
#include <optional>
#include <utility>

namespace brokersim {
namespace {

reports::Failure failure_of(const Scenario& scenario, const RunResult& result) {
    reports::Failure failure;
    const MutantRow* const planted = find_mutant(scenario.plant);
    failure.mutant = planted == nullptr ? scenario.plant : std::string{planted->name};
    failure.violated = result.violated.front();
    if (!result.violations.empty() && result.violations.front().id == failure.violated) {
        const Violation& first = result.violations.front();
        failure.event = first.event;
        failure.time_ns = first.time.nanoseconds();
        failure.node = first.node;
        failure.place = first.place;
        failure.detail = first.detail;
        failure.during = first.during;
        failure.partition = first.partition;
        failure.index = first.index;
        failure.text = first.text;
        failure.exhibit = first.exhibit;
    } else if (result.stuck && result.stuck->id == failure.violated) {
        failure.stuck_phase = "settle";
        failure.text = result.stuck->text;
        failure.exhibit = result.stuck->exhibit;
        failure.partition = result.stuck->partition.value_or(broker::PartitionId{}).value();
        failure.stuck_event = result.stuck->event;
        failure.stuck_ns = result.stuck->at.nanoseconds();
    } else if (failure.violated == "L5") {
        failure.stuck_phase = "events";
    }
    return failure;
}

std::source_location source_of_rule(const RunResult& result) {
    const std::string& rule = result.violated.front();
    if (!result.violations.empty() && result.violations.front().id == rule) {
        return result.violations.front().where;
    }
    if (result.stuck && result.stuck->id == rule) {
        return result.stuck->where;
    }
    auto const code = std::ranges::find(reports::anomaly_codes, rule, reports::code_name);
    return code == std::ranges::end(reports::anomaly_codes)
               ? std::source_location{}
               : result.judgement.sources.at(std::to_underlying(*code));
}

/// nullptr unless the options have the record of this very run.
const Recalled* recalled_of(const RunOptions& options, const RunResult& result) {
    const std::optional<Recalled>& recalled = options.recalled;
    return recalled && recalled->trace_hash == result.trace_hash ? &*recalled : nullptr;
}

/// Returns options that repeat a run with the given fault plan.
RunOptions like(const RunOptions& options, const std::vector<Element>& plan) {
    RunOptions again;
    again.checks = options.checks;
    again.judge = options.judge;
    again.plan = &plan;
    again.branch = options.branch;
    again.power_cut = options.power_cut;
    return again;
}

/// Ends a run at its first violation of an invariant, which decides the rule that it fails with, or
/// well after the time of the failure that it is to repeat. A much later one would be another.
class UntilViolation final : public RunWatch {
public:
    explicit UntilViolation(const RunResult& failed) {
        constexpr Duration least_wait{5'000'000'000};
        if (!failed.violations.empty() && failed.violations.front().id == failed.violated.front()) {
            Time const at = failed.violations.front().time;
            until_ = at + std::max((at - Time{}) / 2, least_wait);
        }
    }

    [[nodiscard]] bool ends_run() const override { return is_over_; }
    void on_event(std::uint64_t /*event*/, Time now, const Work& /*work*/) override {
        is_over_ = now > until_;
    }
    void on_first_violation(std::string_view /*rule*/) override { is_over_ = true; }
    void on_end() override {}

private:
    Time until_ = Time::never();
    bool is_over_ = false;
};

/// Whether the run with this plan breaks the same rule first, or the same expectation. Adds the
/// events that it played.
bool fails_alike(const Scenario& scenario, const RunOptions& options, const RunResult& failed,
                 const std::vector<Element>& plan, std::uint64_t& events) {
    UntilViolation watch{failed};
    RunOptions again = like(options, plan);
    // Without invariants a result lists no violations, although some rules are still checked.
    again.watch = options.checks.invariants ? &watch : nullptr;
    RunResult const run = play(scenario, failed.seed, again, nullptr);
    events += run.events;
    if (const Measured* const broken = failed.broken_expectation();
        broken != nullptr && failed.violated.front() == "L12") {
        return std::ranges::any_of(run.measured, [&](const Measured& one) {
            return one.outcome == Measured::Outcome::broken &&
                   one.expectation.text() == broken->expectation.text();
        });
    }
    return (run.ended_by_watch || run.verdict == RunVerdict::fail) && !run.violated.empty() &&
           run.violated.front() == failed.violated.front();
}

/// Whether the failure is a lack of progress.
bool has_stalled(const RunResult& result) {
    const std::string& rule = result.violated.front();
    const Measured* const broken = result.broken_expectation();
    return (result.stuck && result.stuck->id == rule) ||
           (broken != nullptr && !broken->is_demand()) ||
           result.diagnosis.exhibit.kind == reports::Exhibit::Kind::replicas;
}

/// Adds a violation behind the other moments of its event.
void mark(reports::Timeline& timeline, reports::Moment moment, std::string text) {
    moment.change = reports::Change::violation;
    moment.item = timeline.add_text(std::move(text));
    timeline.moments.insert(
        std::ranges::upper_bound(timeline.moments, moment.event, {}, &reports::Moment::event),
        moment);
}

/// Marks a failure that only the judge saw, at the event where the message was lost, skipped or
/// duplicated.
void mark_anomaly(const RunResult& result, reports::Timeline& timeline) {
    const reports::Diagnosis& diagnosis = result.diagnosis;
    if (!result.violations.empty() || result.judgement.anomalies.empty() ||
        (diagnosis.messages.empty() && !diagnosis.group) || diagnosis.event == 0) {
        return;
    }
    const reports::Finding& first = result.judgement.anomalies.front();
    if (reports::code_name(first.code) == result.violated.front()) {
        mark(
            timeline,
            {.partition = diagnosis.group ? diagnosis.group->partition.value_or(0)
                                          : timeline.messages[diagnosis.messages.front()].partition,
             .event = diagnosis.event,
             .time_ns = diagnosis.time_ns},
            result.violated.front() + ": " + reports::in_words(first));
    }
}

/// Returns the excerpt around the failure, or that of the beginning if the run did not fail.
reports::Timeline excerpt_for(const Scenario& scenario, const RunResult& result,
                              const LogRecorder& log, const ExcerptOptions& options) {
    std::vector<std::uint32_t> messages;  // whose stations the reports may read
    auto const around = [&](std::uint64_t event, bool is_quiet) {
        return log.timeline({{event - std::min(event, reports::near_events),
                              event + reports::near_events, is_quiet}},
                            messages);
    };
    std::uint64_t event = 0;
    if (result.verdict == RunVerdict::fail && !result.ended_by_watch) {
        reports::Failure const failure = failure_of(scenario, result);
        messages = reports::judged_messages(log.tables, result.judgement);
        messages.resize(std::min(messages.size(), reports::explained_messages_max));
        log.moments.for_each([&](const reports::Moment& moment) {
            if (moment.event == failure.event || reports::concerns(failure, moment)) {
                std::ranges::copy(moment.messages(), std::back_inserter(messages));
            }
        });
        if (auto const waiting = reports::newest_unanswered(
                log.tables.messages.size(),
                [&](const auto& visit) { log.moments.for_each(visit); })) {
            messages.push_back(waiting->item);
        }
        // A failure in the clients' history has no event, so its messages must tell one.
        event = failure.event > 0
                    ? failure.event
                    : reports::diagnose(around(0, false), failure, result.judgement).event;
    }
    if (std::optional<std::uint32_t> const named = log.tables.find(options.message)) {
        messages.push_back(*named);
    }
    return around(event, log.busy_moments() < options.rows_min);
}

/// The log of a run, or an excerpt, with what only its result knows: which faults were effective,
/// and where rules were violated.
reports::Timeline timeline_of(const Scenario& scenario, RunResult& result, const LogRecorder& log,
                              const std::optional<ExcerptOptions>& excerpt) {
    reports::Timeline timeline = excerpt && log.moments.size() >= excerpt->rows_min
                                     ? excerpt_for(scenario, result, log, *excerpt)
                                     : log.timeline();
    timeline.origin_ns = result.origin_ns;
    for (reports::Fault& fault : timeline.faults) {
        if (auto const line = std::ranges::find(result.faults, fault.id, &FaultLine::id);
            line != result.faults.end()) {
            fault.effective = line->fate == ElementFate::effective;
            fault.target = line->target;
        }
    }
    for (const Violation& violation : result.violations) {
        mark(timeline,
             {.node = violation.node,
              .incarnation = violation.incarnation,
              .partition = violation.partition,
              .event = violation.event,
              .time_ns = violation.time.nanoseconds()},
             violation.id + ": " + violation.text);
    }
    if (const std::optional<Stuck>& stuck = result.stuck) {
        mark(timeline,
             {.partition = stuck->partition.value_or(broker::PartitionId{}).value(),
              .event = stuck->event,
              .time_ns = stuck->at.nanoseconds()},
             stuck->id + ": " + stuck->text);
    }
    return timeline;
}

std::unique_ptr<LogRecorder> recorder_for(const Scenario& scenario, const RunOptions& options,
                                          LogDetail detail) {
    return scenario.system == nullptr
               ? linked_broker().recorder(detail, spill_file_for(options))
               : std::make_unique<LogRecorder>(detail, spill_file_for(options));
}

/// Finds the faults without which a cluster would not have stalled. The latest fault is a poor
/// guess, since a cluster often stops long before it. So this plays the run again without parts of
/// its plan, for about two seconds of processor time.
reports::NeededFaults needed_faults(const Scenario& scenario, const RunOptions& options,
                                    const reports::Timeline& timeline, const RunResult& failed) {
    constexpr std::uint64_t events_max = 1'500'000;
    std::uint64_t events = 0;
    auto const is_spent = [&] { return events > events_max; };
    auto const holds = [&](const std::vector<Element>& plan) {
        return !is_spent() && fails_alike(scenario, options, failed, plan, events);
    };
    std::vector<reports::Fault> struck = timeline.faults;  // in the order in which they began
    std::erase_if(struck, [&](const reports::Fault& fault) {
        return !fault.effective || fault.event > failed.diagnosis.event;
    });
    reports::NeededFaults needed;
    if (const Recalled* const known = recalled_of(options, failed);
        known != nullptr && known->needed) {
        needed = *known->needed;
    } else {
        std::vector<Element> plan = failed.plan;
        std::erase_if(plan, [&](const Element& element) {
            return !std::ranges::contains(struck, element.id, &reports::Fault::id);
        });
        if (plan.size() < failed.plan.size() && !holds(plan)) {
            plan = failed.plan;
        }
        std::ranges::transform(ddmin(std::move(plan), is_spent, holds),
                               std::back_inserter(needed.ids), &Element::id);
        needed.is_minimal = !is_spent();
    }
    needed.planned = failed.plan.size();
    for (const reports::Fault& fault : struck) {
        if (std::ranges::contains(needed.ids, fault.id)) {
            needed.sentences.push_back(fmt::format(
                "{}{}{} at {}{} ({})", fault.kind, fault.target.empty() ? "" : " on ", fault.target,
                timeline.time_text(fault.time_ns),
                fault.end_ns > fault.time_ns ? " until " + timeline.time_text(fault.end_ns) : "",
                fault.meaning));
            needed.last_event = fault.event;
        }
    }
    return needed;
}

}  // namespace

RunResult play_observed(const Scenario& scenario, std::uint64_t seed, const RunOptions& options,
                        LogDetail detail, reports::Timeline& timeline) {
    std::unique_ptr<LogRecorder> const log = recorder_for(scenario, options, detail);
    RunResult result = play(scenario, seed, options, log.get());
    timeline = timeline_of(scenario, result, *log, options.excerpt);
    return result;
}

reports::Timeline observe(const Scenario& scenario, const RunOptions& options, RunResult& result) {
    RunOptions again = like(options, result.plan);
    again.judge = false;  // `result` already holds the judge's verdict
    std::unique_ptr<LogRecorder> const log = recorder_for(scenario, again, LogDetail::messages);
    play(scenario, result.seed, again, log.get());
    return timeline_of(scenario, result, *log, options.excerpt.value_or(ExcerptOptions{}));
}

std::string group_of_failure(const Scenario& scenario, const reports::Timeline& timeline,
                             const RunResult& result) {
    return reports::group_of(
        reports::diagnose(timeline, failure_of(scenario, result), result.judgement).signature);
}

void diagnose(const Scenario& scenario, const RunOptions& options, reports::Timeline& timeline,
              RunResult& result) {
    reports::Failure const failure = failure_of(scenario, result);
    result.diagnosis = reports::diagnose(timeline, failure, result.judgement);
    if (!result.diagnosis.fault.empty()) {
        auto const named = std::ranges::find(result.plan, result.diagnosis.fault, &Element::id);
        std::vector<Element> rest = result.plan;
        std::erase_if(rest, [&](const Element& element) {
            return named != result.plan.end() && element.kind == named->kind;
        });
        const Recalled* const known = recalled_of(options, result);
        if (std::uint64_t events = 0; known != nullptr
                                          ? known->signature != result.diagnosis.signature
                                          : fails_alike(scenario, options, result, rest, events)) {
            reports::attribute(result.diagnosis, failure, nullptr);
        }
    }
    result.signature = result.diagnosis.signature;
    result.diagnosis.rule_source = source_text(source_of_rule(result));
    if (!result.symptoms.empty() && !result.symptoms.front().mechanisms.empty()) {
        Mechanism const mechanism = result.symptoms.front().mechanisms.first();
        result.diagnosis.mechanism = fmt::format("{}: {}", name_of(mechanism), words_of(mechanism));
    }
    if (options.find_needed_faults && has_stalled(result)) {
        result.diagnosis.needed = needed_faults(scenario, options, timeline, result);
    }
    mark_anomaly(result, timeline);
    result.diagnosis.last_changes = reports::changes_before_failure(timeline);
}

}  // namespace brokersim
