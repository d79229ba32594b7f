// Finds the cause of a failure from its story and from a second run without one kind of fault.
#include "sim/run/diagnose.h"

#include "faults/mutant_table.h"
#include "reports/check.h"
#include "reports/diagnosis/explain.h"
#include "sim/run/linked_broker.h"
#include "sim/run/needed_faults.h"
#include "sim/run/play.h"

#include <fmt/core.h>

#include <algorithm>
#include <optional>
#include <utility>

namespace brokersim {
namespace {

/// The name of the planted bug; empty if none is planted.
std::string mutant_named(const std::string& plant) {
    const MutantRow* const row = find_mutant(plant);
    return row == nullptr ? plant : std::string{row->name};
}

reports::Failure failure_of(const Scenario& scenario, const RunResult& result) {
    reports::Failure failure;
    failure.mutant = mutant_named(scenario.plant);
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
        failure.stuck_event = result.stuck->event;
        failure.stuck_ns = result.stuck->at.nanoseconds();
    } else if (failure.violated == "L5") {
        failure.stuck_phase = "events";
    }
    return failure;
}

/// The name and description of the first symptom's mechanism; empty if none is known.
std::string mechanism_text(const RunResult& result) {
    if (result.symptoms.empty() || result.symptoms.front().mechanisms.empty()) {
        return "";
    }
    Mechanism const mechanism = result.symptoms.front().mechanisms.first();
    return fmt::format("{}: {}", name_of(mechanism), words_of(mechanism));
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

/// Ends a run at its first violation of an invariant, which decides the rule that it fails with.
class UntilViolation final : public RunWatch {
public:
    [[nodiscard]] bool ends_run() const override { return is_violated_; }
    void on_event(std::uint64_t /*event*/, Time /*now*/, const Work& /*work*/) override {}
    void on_first_violation(std::string_view /*rule*/) override { is_violated_ = true; }
    void on_end() override {}

private:
    bool is_violated_ = false;
};

/// Plays the run up to its first violation, or else to its end.
RunResult play_until_violation(const Scenario& scenario, std::uint64_t seed, RunOptions options) {
    UntilViolation watch;
    // Without invariants a result lists no violations, although some rules are still checked.
    options.watch = options.checks.invariants ? &watch : nullptr;
    return play(scenario, seed, options, nullptr);
}

bool fails_first_with(const RunResult& run, std::string_view rule) {
    return (run.ended_by_watch || run.verdict == RunVerdict::fail) && run.violated.front() == rule;
}

/// Whether the failure is a lack of progress.
bool has_stalled(const RunResult& result) {
    const std::string& rule = result.violated.front();
    return (result.stuck && result.stuck->id == rule) || rule == name_of(Rule::l12) ||
           result.diagnosis.exhibit.kind == reports::Exhibit::Kind::replicas;
}

/// Gives an event to each violation that was found in the history, and so has only a time.
void date_violations(const StoryRecord& story, RunResult& result) {
    for (Violation& violation : result.violations) {
        if (violation.event > 0) {
            continue;
        }
        story.rungs.for_each([&](const reports::Rung& rung) {
            if (violation.event == 0 || rung.time_ns <= violation.time.nanoseconds()) {
                violation.event = rung.event;
            }
        });
    }
}

reports::Moment& mark(reports::Timeline& timeline, std::uint64_t event, std::int64_t time_ns,
                      std::string text) {
    reports::Moment moment{reports::Change::violation, event, time_ns};
    moment.text = std::move(text);
    auto const after = std::upper_bound(
        timeline.moments.begin(), timeline.moments.end(), event,
        [](std::uint64_t wanted, const reports::Moment& one) { return wanted < one.event; });
    return *timeline.moments.insert(after, std::move(moment));
}

/// Adds a mark to the timeline for a failure that only the judge saw, at the event where the
/// message was lost, skipped or duplicated.
void mark_anomaly(const RunResult& result, reports::Timeline& timeline) {
    const reports::Diagnosis& diagnosis = result.diagnosis;
    if (!result.violations.empty() || result.judgement.anomalies.empty() ||
        (diagnosis.messages.empty() && !diagnosis.group) || diagnosis.event == 0) {
        return;
    }
    const reports::Finding& first = result.judgement.anomalies.front();
    if (reports::code_name(first.code) == result.violated.front()) {
        mark(timeline, diagnosis.event, diagnosis.time_ns,
             result.violated.front() + ": " + reports::in_words(first))
            .partition = diagnosis.group ? diagnosis.group->partition.value_or(0)
                                         : timeline.messages[diagnosis.messages.front()].partition;
    }
}

void mark_fault_results(const RunResult& result, reports::Timeline& timeline) {
    for (reports::Fault& fault : timeline.faults) {
        for (const FaultLine& line : result.faults) {
            if (line.id == fault.id) {
                fault.effective = line.fate == ElementFate::effective;
                fault.target = line.target;
            }
        }
    }
}

void mark_violations(const RunResult& result, reports::Timeline& timeline) {
    for (const Violation& violation : result.violations) {
        reports::Moment& moment = mark(timeline, violation.event, violation.time.nanoseconds(),
                                       violation.id + ": " + violation.text);
        moment.node = violation.node;
        moment.incarnation = violation.incarnation;
        moment.partition = violation.partition;
    }
    if (result.stuck) {
        mark(timeline, result.stuck->event, result.stuck->at.nanoseconds(),
             result.stuck->id + ": " + result.stuck->text)
            .partition = result.stuck->partition.value_or(broker::PartitionId{}).value();
    }
}

/// The messages whose steps reports::diagnose() and the explanation may read. May hold duplicates.
std::vector<std::uint32_t> suspects_of(const StoryRecord& story, const reports::Failure& failure,
                                       const reports::Judgement& judgement) {
    std::vector<std::uint32_t> suspects = reports::judged_messages(story.outline, judgement);
    suspects.resize(std::min(suspects.size(), reports::explained_messages_max));
    story.rungs.for_each([&](const reports::Rung& rung) {
        if (rung.event == failure.event || reports::concerns(failure, rung)) {
            suspects.push_back(rung.message);
        }
    });
    std::optional<reports::Rung> const waiting = reports::newest_unanswered(
        story.outline.messages.size(), [&](const auto& visit) { story.rungs.for_each(visit); });
    if (waiting) {
        suspects.push_back(waiting->message);
    }
    return suspects;
}

/// Returns the excerpt around the failure, or that of the beginning if the run did not fail.
reports::Timeline excerpt_for(const Scenario& scenario, const RunResult& result,
                              const StoryRecord& story, const ExcerptOptions& options) {
    std::vector<std::uint32_t> messages;
    std::uint64_t event = 0;
    if (result.verdict == RunVerdict::fail && !result.ended_by_watch) {
        reports::Failure const failure = failure_of(scenario, result);
        messages = suspects_of(story, failure, result.judgement);
        // A failure found in the clients' history has no event number, so derive one from what
        // happened to the affected messages.
        event = failure.event > 0
                    ? failure.event
                    : reports::diagnose(excerpt_of(story, 0, messages), failure, result.judgement)
                          .event;
    }
    if (busy_rows_of(story) < options.rows_min) {
        return quiet_excerpt_of(story, event);
    }
    if (std::optional<std::uint32_t> const named = story.outline.find(options.message)) {
        messages.push_back(*named);
    }
    return excerpt_of(story, event, messages);
}

reports::Timeline timeline_of(const Scenario& scenario, RunResult& result, const StoryRecord& story,
                              const std::optional<ExcerptOptions>& excerpt) {
    date_violations(story, result);
    reports::Timeline timeline = excerpt && rows_of(story) >= excerpt->rows_min
                                     ? excerpt_for(scenario, result, story, *excerpt)
                                     : whole_timeline(story);
    mark_fault_results(result, timeline);
    mark_violations(result, timeline);
    return timeline;
}

std::pair<RunResult, StoryRecord> play_with_story(const Scenario& scenario, std::uint64_t seed,
                                                  const RunOptions& options, StoryDetail detail) {
    std::unique_ptr<ClientStory> const story =
        scenario.system == nullptr ? linked_broker().story(detail, spill_file_for(options))
                                   : std::make_unique<ClientStory>(detail, spill_file_for(options));
    RunResult result = play(scenario, seed, options, story.get());
    return {std::move(result), story->take()};
}

void set_needed_faults(const Scenario& scenario, const RunOptions& options,
                       const reports::Timeline& timeline, RunResult& result) {
    auto const fails = [&](const std::vector<Element>& plan, std::uint64_t& events) {
        RunResult const run = play_until_violation(scenario, result.seed, like(options, plan));
        events += run.events;
        return fails_first_with(run, result.violated.front());
    };
    result.diagnosis.needed = find_needed_faults(result, timeline, fails);
}

}  // namespace

void add_needed_faults(const Scenario& scenario, const RunOptions& options, RunResult& result) {
    if (result.verdict == RunVerdict::fail && !result.ended_by_watch && has_stalled(result)) {
        set_needed_faults(scenario, options, observe(scenario, result.seed, options, result),
                          result);
    }
}

RunResult play_observed(const Scenario& scenario, std::uint64_t seed, const RunOptions& options,
                        StoryDetail detail, reports::Timeline& timeline) {
    auto [result, story] = play_with_story(scenario, seed, options, detail);
    timeline = timeline_of(scenario, result, story, options.excerpt);
    return std::move(result);
}

reports::Timeline observe(const Scenario& scenario, std::uint64_t seed, const RunOptions& options,
                          RunResult& result) {
    RunOptions again = like(options, result.plan);
    again.judge = false;  // `result` already holds the judge's verdict
    return timeline_of(scenario, result,
                       play_with_story(scenario, seed, again, StoryDetail::probes).second,
                       options.excerpt.value_or(ExcerptOptions{}));
}

void find_signature(const Scenario& scenario, std::uint64_t seed, const RunOptions& options,
                    const reports::Timeline& timeline, RunResult& result) {
    reports::Failure const failure = failure_of(scenario, result);
    result.diagnosis = reports::diagnose(timeline, failure, result.judgement);
    std::vector<Element> rest = result.plan;
    auto const named = std::find_if(rest.begin(), rest.end(), [&](const Element& element) {
        return element.id == result.diagnosis.fault;
    });
    if (!result.diagnosis.fault.empty()) {
        if (named != rest.end()) {
            FaultKind const kind = named->kind;
            std::erase_if(rest, [=](const Element& element) { return element.kind == kind; });
        }
        if (fails_first_with(play_until_violation(scenario, seed, like(options, rest)),
                             failure.violated)) {
            reports::leave_out_fault(result.diagnosis, failure);
        }
    }
    result.signature = result.diagnosis.signature;
}

void diagnose(const Scenario& scenario, std::uint64_t seed, const RunOptions& options,
              reports::Timeline& timeline, RunResult& result) {
    find_signature(scenario, seed, options, timeline, result);
    result.diagnosis.why = reports::cause_sentence(timeline, result.diagnosis);
    // Adds the message's id, because the judge may report a different one if several were lost.
    if (!result.diagnosis.why.empty() && !result.diagnosis.group) {
        result.diagnosis.why +=
            fmt::format(" (message {})", timeline.message_id(result.diagnosis.messages.front()));
    }
    result.diagnosis.mechanism = mechanism_text(result);
    if (options.find_needed_faults && has_stalled(result)) {
        set_needed_faults(scenario, options, timeline, result);
    }
    mark_anomaly(result, timeline);
    result.diagnosis.last_changes = reports::changes_before_failure(timeline);
}

}  // namespace brokersim
