// Runs seeds and applies the scenario's expectations to their results.
#include "sim/harness/scenario_runs.h"

#include "broker_core/base/hash.h"
#include "reports/diagnosis.h"
#include "sim/engine/check_tripped.h"
#include "sim/harness/mutant.h"
#include "sim/harness/wall_clock.h"

#include <fmt/core.h>

#include <algorithm>
#include <set>
#include <stdexcept>

namespace brokersim {
namespace {

constexpr std::uint64_t sometimes_after = 50;  // seeds, if the file asks for more

}  // namespace

std::uint64_t findings_needed(const ExpectSpec& expect, std::uint64_t runs) {
    constexpr std::uint64_t billion = 1'000'000'000;
    if (runs < expect.in_seeds_of) {
        return 1;
    }
    return std::max<std::uint64_t>((expect.in_seeds_at_least_ppb * runs + billion - 1) / billion,
                                   1);
}

ExitCode code_of(const Scenario& scenario, const ScenarioOutcome& outcome) {
    if (outcome.runs == 0) {
        return ExitCode::nothing_ran;
    }
    switch (scenario.expect.kind) {
        case ExpectSpec::Kind::holds:
            if (outcome.failed > 0) {
                return ExitCode::finding;
            }
            return reports::prove_too_little(outcome.voided + outcome.inconclusive, outcome.runs) ||
                           !outcome.missed.empty()
                       ? ExitCode::inconclusive
                       : ExitCode::ok;
        case ExpectSpec::Kind::violates:
            return outcome.found >= findings_needed(scenario.expect, outcome.runs)
                       ? ExitCode::ok
                       : ExitCode::finding;
        case ExpectSpec::Kind::voids:
            return outcome.found == outcome.runs ? ExitCode::ok : ExitCode::finding;
    }
    return ExitCode::internal;
}

std::vector<std::uint64_t> seeds_of(const Scenario& scenario, std::optional<std::uint64_t> seed,
                                    std::optional<std::uint64_t> count) {
    if (seed && !count) {
        return {*seed};
    }
    std::vector<std::uint64_t> seeds;
    if (!seed) {
        for (const Regression& regression : scenario.regressions) {
            seeds.push_back(regression.seed);
        }
    }
    if (!seed && !count && !scenario.run.seed_list.empty()) {
        seeds.insert(seeds.end(), scenario.run.seed_list.begin(), scenario.run.seed_list.end());
        return seeds;
    }
    bool const measured = scenario.expect.in_seeds_of > 0;
    std::uint64_t const runs =
        count.value_or(measured ? scenario.expect.in_seeds_of : scenario.run.seed_count);
    for (std::uint64_t k = 0; k < runs; ++k) {
        seeds.push_back(broker::mix64(seed.value_or(0) + k));
    }
    return seeds;
}

bool is_expected(const Scenario& scenario, const RunOptions& options, const RunResult& result) {
    switch (scenario.expect.kind) {
        case ExpectSpec::Kind::holds:
            return result.verdict == RunVerdict::pass;
        case ExpectSpec::Kind::violates: {
            // With one kind of check switched off, the other one reports the bug under another
            // rule.
            bool const half = !options.judge || !options.checks.invariants;
            return result.verdict == RunVerdict::fail &&
                   (half || result.violates(scenario.expect.violates));
        }
        case ExpectSpec::Kind::voids:
            return result.verdict == RunVerdict::void_run &&
                   std::find(result.void_kinds.begin(), result.void_kinds.end(),
                             scenario.expect.voids) != result.void_kinds.end();
    }
    return false;
}

std::vector<std::uint32_t> sometimes_reached(const Scenario& scenario, const RunResult& result) {
    std::vector<std::uint32_t> reached;
    for (std::uint32_t i = 0; i < scenario.expect.sometimes.size(); ++i) {
        const std::string& name = scenario.expect.sometimes[i];
        std::optional<broker::Probe> const probe = broker::probe_named(name);
        bool const noted = std::find(result.notes_hit.begin(), result.notes_hit.end(), name) !=
                           result.notes_hit.end();
        if (noted || (probe && result.probe(*probe) > 0)) {
            reached.push_back(i);
        }
    }
    return reached;
}

/// A failed CHECK in the harness itself ends the program; the error names the scenario and seed.
RunResult run_named(const Scenario& scenario, std::uint64_t seed, const RunOptions& options) {
    try {
        return run_once(scenario, seed, options);
    } catch (const CheckTripped& tripped) {
        const broker::CheckFailure& failure = tripped.failure;
        throw std::runtime_error{fmt::format("{} with seed {:#x}: {}:{}: {} failed in {}",
                                             scenario.name, seed, failure.file, failure.line,
                                             failure.condition, failure.function)};
    }
}

RunResult run_timed(const Scenario& scenario, std::uint64_t seed, const RunOptions& options,
                    const RunLimit& limit) {
    std::int64_t const began = wall_clock_ns();
    CpuLimit watch{std::min(scenario.run.wall_limit.nanoseconds(), limit.cpu_ns), limit.on_hang};
    watch.stop_at(limit.stop);
    RunOptions watched = options;
    watched.watch = &watch;
    RunResult result = run_named(scenario, seed, watched);
    result.wall_ns = wall_clock_ns() - began;
    if (result.ended_by_watch && result.verdict == RunVerdict::fail) {
        result.signature =
            reports::unseen_signature(planted_mutant(), result.violated.front(), "hang.wall_limit");
    }
    return result;
}

RunResult hung_run(const Scenario& scenario, std::uint64_t seed, const RunPlace& place) {
    RunResult result;
    result.scenario = scenario.name;
    result.seed = seed;
    result.verdict = RunVerdict::fail;
    result.ended_by_watch = true;
    result.violated.emplace_back("L5");
    result.signature = reports::unseen_signature(planted_mutant(), "L5", "hang.wall_limit");
    result.events = place.event;
    result.virtual_ns = place.time_ns;
    Violation violation;
    violation.id = "L5";
    violation.event = place.event;
    violation.time = Time{} + Duration{place.time_ns};
    violation.text = place.hang_text();
    result.violations.push_back(std::move(violation));
    return result;
}

ScenarioOutcome run_seeds(const Scenario& scenario, const std::vector<std::uint64_t>& seeds,
                          const std::function<std::optional<RunResult>(std::uint64_t seed)>& run,
                          const RunOptions& options,
                          const std::function<bool(const RunResult&)>& on_result) {
    ScenarioOutcome outcome;
    std::set<std::string> hit;
    for (std::uint64_t const seed : seeds) {
        std::optional<RunResult> const one = run(seed);
        if (!one) {
            break;
        }
        const RunResult& result = *one;
        ++outcome.runs;
        outcome.beyond += result.excesses.empty() ? 0U : 1U;
        outcome.events += result.events;
        outcome.virtual_ns += result.virtual_ns;
        outcome.wall_ns += result.wall_ns;
        outcome.acked += static_cast<std::uint64_t>(result.judgement.sums.acked);
        outcome.asked += result.asked;
        outcome.never_sent += result.never_sent;
        switch (result.verdict) {
            case RunVerdict::pass:
                ++outcome.passed;
                break;
            case RunVerdict::fail:
                ++outcome.failed;
                break;
            case RunVerdict::void_run:
                ++outcome.voided;
                break;
            case RunVerdict::inconclusive:
                ++outcome.inconclusive;
                break;
        }
        if (scenario.expect.kind != ExpectSpec::Kind::holds &&
            is_expected(scenario, options, result)) {
            ++outcome.found;
        }
        for (std::uint32_t const place : sometimes_reached(scenario, result)) {
            hit.insert(scenario.expect.sometimes[place]);
        }
        if (!on_result(result)) {
            break;
        }
    }
    if (outcome.runs >= std::min(scenario.run.seed_count, sometimes_after)) {
        for (const std::string& name : scenario.expect.sometimes) {
            if (!hit.contains(name)) {
                outcome.missed.push_back(name);
            }
        }
    }
    outcome.code = code_of(scenario, outcome);
    return outcome;
}

}  // namespace brokersim
