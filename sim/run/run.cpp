// Runs a scenario, and diagnoses the run if it failed.
#include "sim/run/run.h"

#include "reports/diagnosis/diagnosis.h"
#include "reports/judge.h"
#include "scenarios/src/format/properties.h"
#include "sim/engine/work_text.h"
#include "sim/observer.h"
#include "sim/run.h"
#include "sim/run/diagnose.h"
#include "sim/run/play.h"
#include "sim/run/stages.h"
#include "sim/run/verdict.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {
namespace {

bool trusts_plants = false;

class EventText final : public TraceSink, public RunObserver {
public:
    explicit EventText(std::uint64_t event) : event_{event} {}

    void on_event(std::uint64_t number, Time now, const Work& work) override {
        if (number == event_) {
            text = ": " + work_text(static_cast<std::uint8_t>(work.kind), work.target);
            time = now;
        }
    }
    [[nodiscard]] bool wants(std::uint64_t event) const override { return event == event_; }
    void line(std::uint64_t /*event*/, Time /*time*/, std::string_view said) override {
        constexpr std::size_t enough = 300;
        text += text.size() < enough ? fmt::format("; {}", said) : "";
    }

    std::string text;
    Time time;

private:
    std::uint64_t event_;
};

/// Plays the run of `result` again. If the two differ, the result fails with `nondeterminism`
/// alone, at the first event that differs. Requires RunResult::states.
void check_determinism(const Scenario& scenario, const RunOptions& options, RunResult& result) {
    RunOptions again{.checks = options.checks,
                     .judge = false,
                     .keep_states = true,
                     .plan = &result.plan,
                     .branch = options.branch,
                     .states_max = options.states_max};
    RunResult const second = play(scenario, result.seed, again, nullptr);
    if (second.trace_hash == result.trace_hash) {
        return;
    }
    auto const event = static_cast<std::uint64_t>(
        std::ranges::mismatch(result.states, second.states).in1 - result.states.begin());
    EventText third{event};
    again.sink = &third;
    play(scenario, result.seed, again, &third);
    // What else the run shows may never show again.
    result.verdict = RunVerdict::fail;
    result.violated = {std::string{nondeterminism}};
    result.signature = reports::unseen_signature("", nondeterminism, "differs");
    result.violations = {{.id = std::string{nondeterminism},
                          .text = "two plays of this seed first differ in this event" + third.text,
                          .event = event,
                          .time = third.time}};
    result.symptoms.clear();
    add_symptom(result.symptoms, nondeterminism, {});
}

/// Plays a user's system. The first runs of a thread, each failure and one seed in 32 are played
/// twice.
RunResult play_checked(const Scenario& scenario, std::uint64_t seed, RunOptions options) {
    constexpr std::uint64_t first_runs = 4;
    constexpr std::uint64_t one_in = 32;
    thread_local std::uint64_t runs = 0;
    bool const kept_states = std::exchange(options.keep_states, true);
    RunResult result = play(scenario, seed, options, options.observer);
    if (!result.ended_by_watch && (++runs <= first_runs || result.verdict == RunVerdict::fail ||
                                   broker::mix64(seed) % one_in == 0)) {
        check_determinism(scenario, options, result);
    }
    if (!kept_states) {
        result.states = {};
    }
    return result;
}

}  // namespace

using reports::Code;

std::string_view name_of(RunVerdict verdict) {
    switch (verdict) {
        case RunVerdict::pass:
            return "pass";
        case RunVerdict::fail:
            return "fail";
        case RunVerdict::inconclusive:
            return "inconclusive";
        case RunVerdict::void_run:
            return "void";
    }
    return "";
}

reports::FaultTally tally_of(const FaultCount& count) {
    return {count.scheduled, count.fired, count.due, count.effective};
}

const Measured* RunResult::broken_expectation() const {
    const Measured* first = nullptr;
    for (const Measured& one : measured) {
        if (one.is_binding() && one.outcome == Measured::Outcome::broken &&
            (first == nullptr || one.broken_at < first->broken_at)) {
            first = &one;
        }
    }
    return !violated.empty() && violated.front() == name_of(Rule::l12) ? first : nullptr;
}

bool RunResult::violates(std::string_view property) const {
    auto const has = [this](std::string_view id) {
        return std::find(violated.begin(), violated.end(), id) != violated.end();
    };
    if (has(property)) {
        return true;
    }
    std::vector<std::string_view> const ids = ids_of_property(property);
    return std::any_of(ids.begin(), ids.end(), has);
}

std::vector<std::string> RunResult::symptom_names() const {
    std::vector<std::string> names;
    for (const Symptom& symptom : symptoms) {
        names.emplace_back(symptom.name());
    }
    return names;
}

std::vector<std::string> RunResult::resemblances() const {
    std::vector<std::string> names;
    if (symptoms.empty()) {
        return names;
    }
    for (Mechanism const mechanism : symptoms.front().at_first.all()) {
        if (name_of(mechanism) != symptoms.front().name()) {
            names.emplace_back(name_of(mechanism));
        }
    }
    return names;
}

std::uint64_t RunResult::probe(broker::Probe which) const {
    std::uint64_t sum = 0;
    for (const NodeLife& life : lives) {
        sum += life.probes.count(which);
    }
    return sum;
}

reports::CheckCounts RunResult::check_counts() const {
    reports::CheckCounts counts;
    for (std::size_t i = 0; checks.sum() > 0 && i < rule_names.size(); ++i) {
        counts.push_back({std::string{rule_names[i]}, checks.of(static_cast<Rule>(i))});
    }
    for (Code const code : judged ? reports::anomaly_codes : std::span<const Code>{}) {
        if (!reports::is_of_transactions(code) || judgement.transactions.total() > 0) {
            counts.push_back({std::string{reports::code_name(code)},
                              judgement.looked_at[static_cast<std::size_t>(code)]});
        }
    }
    if (!system.empty()) {  // most rules, and all stages, are of the broker alone
        std::erase_if(counts, [](const reports::CheckCount& one) { return one.times == 0; });
        return counts;
    }
    for (const Stage& stage : stages) {
        counts.push_back({std::string{stage.id}, probe(stage.probe)});
    }
    return counts;
}

void trust_plants() {
    trusts_plants = true;
}

RunResult run_once(const Scenario& scenario, std::uint64_t seed, const RunOptions& options) {
    bool const has_transactions = scenario.workload.has_transactions();
    if (has_transactions || (!scenario.plant.empty() && !trusts_plants)) {
        RunResult refused;
        refused.scenario = scenario.name;
        refused.seed = seed;
        refused.verdict = RunVerdict::void_run;
        refused.add_void(VoidReason::fault_refused,
                         has_transactions
                             ? "a simulation has no transactions; `live --cluster` plays them"
                             : "run_once cannot plant " + scenario.plant + "; `brokersim run` can");
        return refused;
    }
    if (options.timeline != nullptr) {
        RunResult result =
            play_observed(scenario, seed, options, LogDetail::all, *options.timeline);
        if (result.verdict == RunVerdict::fail && !result.ended_by_watch) {
            diagnose(scenario, options, *options.timeline, result);
        }
        return result;
    }
    RunResult result = scenario.system == nullptr || !options.diagnose
                           ? play(scenario, seed, options, options.observer)
                           : play_checked(scenario, seed, options);
    if (result.verdict == RunVerdict::fail && options.diagnose && !result.ended_by_watch &&
        !result.violates(nondeterminism)) {
        reports::Timeline timeline = observe(scenario, options, result);
        diagnose(scenario, options, timeline, result);
    }
    return result;
}

}  // namespace brokersim
