// Runs a scenario, and diagnoses the run if it failed.
#include "sim/run/run.h"

#include "reports/judge.h"
#include "scenarios/src/format/properties.h"
#include "sim/run/determinism.h"
#include "sim/run/diagnose.h"
#include "sim/run/play.h"
#include "sim/run/stages.h"
#include "sim/run/verdict.h"

#include <algorithm>

namespace brokersim {
namespace {

bool trusts_plants = false;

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
        counts.push_back({std::string{reports::code_name(code)},
                          judgement.looked_at[static_cast<std::size_t>(code)]});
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
    if (!scenario.plant.empty() && !trusts_plants) {
        RunResult refused;
        refused.scenario = scenario.name;
        refused.seed = seed;
        refused.verdict = RunVerdict::void_run;
        add_void(refused, VoidReason::fault_refused,
                 "run_once cannot plant " + scenario.plant + "; `brokersim run` can");
        return refused;
    }
    if (options.timeline != nullptr) {
        RunResult result =
            play_observed(scenario, seed, options, StoryDetail::all, *options.timeline);
        if (result.verdict == RunVerdict::fail && !result.ended_by_watch) {
            diagnose(scenario, seed, options, *options.timeline, result);
        }
        return result;
    }
    RunResult result = scenario.system == nullptr || !options.diagnose
                           ? play(scenario, seed, options, options.observer)
                           : play_checked(scenario, seed, options);
    if (result.verdict == RunVerdict::fail && options.diagnose && !result.ended_by_watch &&
        !result.violates(nondeterminism)) {
        reports::Timeline timeline = observe(scenario, seed, options, result);
        diagnose(scenario, seed, options, timeline, result);
    }
    return result;
}

}  // namespace brokersim
