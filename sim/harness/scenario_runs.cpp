// Runs seeds and applies the scenario's expectations to their results.
#include "sim/harness/scenario_runs.h"

#include "broker_core/base/hash.h"
#include "reports/diagnosis/diagnosis.h"
#include "scenarios/src/format/properties.h"
#include "sim/engine/check_tripped.h"
#include "sim/harness/seed_plan.h"
#include "sim/planted/mutant.h"
#include "sim/process/wall_clock.h"

#include <fmt/core.h>

#include <algorithm>
#include <set>
#include <stdexcept>

namespace brokersim {
namespace {

/// With fewer seeds than this, a probe or the effect of a fault may be missed by chance.
constexpr std::uint64_t seeds_to_judge_reach = 50;

bool is_of_liveness(std::string_view rule) {
    return std::ranges::count(ids_of_property("liveness"), rule) > 0;
}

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
    if (outcome.is_nondeterministic) {
        return ExitCode::nondeterminism;
    }
    // A planted bug may keep the broker from reaching probes that the base scenario expects.
    bool const has_missed = !outcome.missed.empty() && scenario.plant.empty();
    ExitCode const met = has_missed ? ExitCode::inconclusive : ExitCode::ok;
    switch (scenario.expect.kind) {
        case ExpectSpec::Kind::holds:
            if (outcome.failed > 0) {
                return ExitCode::finding;
            }
            return reports::prove_too_little(outcome.voided + outcome.inconclusive, outcome.runs) ||
                           outcome.has_only_idle_faults || outcome.excused > 0
                       ? ExitCode::inconclusive
                       : met;
        case ExpectSpec::Kind::violates:
            return outcome.found >= findings_needed(scenario.expect, outcome.runs)
                       ? met
                       : ExitCode::finding;
        case ExpectSpec::Kind::voids:
            return outcome.found == outcome.runs ? met : ExitCode::finding;
    }
    return ExitCode::internal;
}

std::vector<std::uint64_t> seeds_of(const Scenario& scenario, std::optional<std::uint64_t> seed,
                                    std::optional<std::uint64_t> count) {
    if (seed && !count) {
        return {*seed};
    }
    std::vector<std::uint64_t> seeds;
    std::set<std::uint64_t> pinned;
    if (!seed) {
        for (const Regression& regression : scenario.regressions) {
            if (pinned.insert(regression.seed).second) {
                seeds.push_back(regression.seed);
            }
        }
    }
    auto const add = [&](std::uint64_t next) {
        if (!pinned.contains(next)) {
            seeds.push_back(next);
        }
    };
    if (!seed && !count && !scenario.run.seed_list.empty()) {
        std::ranges::for_each(scenario.run.seed_list, add);
        return seeds;
    }
    bool const measured = scenario.expect.in_seeds_of > 0;
    std::uint64_t const runs =
        count.value_or(measured ? scenario.expect.in_seeds_of : scenario.run.seed_count);
    for (std::uint64_t k = 0; k < runs; ++k) {
        add(seed ? SeedPlan::seed_of(*seed, k) : broker::mix64(k));
    }
    seeds.resize(count.value_or(seeds.size()));
    return seeds;
}

bool is_expected(const Scenario& scenario, const RunOptions& options, const RunResult& result) {
    switch (scenario.expect.kind) {
        case ExpectSpec::Kind::holds:
            return result.verdict == RunVerdict::pass;
        case ExpectSpec::Kind::violates: {
            // With the judge or the invariants switched off, the remaining checker reports the bug
            // under another rule, so any failure counts. The exception: a liveness failure never
            // stands in for an expected safety violation.
            bool const half = !options.judge || !options.checks.invariants;
            const std::string& property = scenario.expect.violates;
            return result.verdict == RunVerdict::fail &&
                   (result.violates(property) ||
                    (half && (!std::ranges::all_of(result.violated, is_of_liveness) ||
                              std::ranges::any_of(ids_of_property(property), is_of_liveness))));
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
    std::int64_t const began_cpu_ns = cpu_ns();
    RunTimer timer{seed, std::min(scenario.run.wall_limit.nanoseconds(), limit.cpu_ns),
                   RunTimer::AtLimit::end_run, limit.stop};
    RunOptions watched = options;
    watched.watch = &timer;
    RunResult result = run_named(scenario, seed, watched);
    result.wall_ns = wall_clock_ns() - began;
    result.cpu_ns = cpu_ns() - began_cpu_ns;
    if (result.ended_by_watch && result.verdict == RunVerdict::fail) {
        result.signature =
            reports::unseen_signature(planted_mutant(), result.violated.front(), "hang.wall_limit");
    }
    return result;
}

RunResult hung_run(const Scenario& scenario, const Hang& hang) {
    RunResult result;
    result.scenario = scenario.name;
    result.seed = hang.seed;
    result.verdict = RunVerdict::fail;
    result.ended_by_watch = true;
    result.violated.emplace_back("L5");
    result.signature = reports::unseen_signature(planted_mutant(), "L5", "hang.wall_limit");
    result.events = hang.event;
    result.virtual_ns = hang.time_ns;
    Violation violation;
    violation.id = "L5";
    violation.event = hang.event;
    violation.time = Time{} + Duration{hang.time_ns};
    violation.text = hang.text();
    result.violations.push_back(std::move(violation));
    return result;
}

ScenarioOutcome run_seeds(const Scenario& scenario, const std::vector<std::uint64_t>& seeds,
                          const std::function<std::optional<SeedOutcome>(std::size_t place)>& run,
                          const RunOptions& options,
                          const std::function<bool(const SeedOutcome&)>& on_result) {
    ScenarioOutcome outcome;
    std::set<std::string> hit;
    bool has_faults = false;
    bool has_effect = false;
    for (std::size_t place = 0; place < seeds.size(); ++place) {
        std::optional<SeedOutcome> const one = run(place);
        if (!one) {
            break;
        }
        const reports::SeedResult& result = one->result;
        ++outcome.runs;
        has_faults = has_faults || one->has_faults;
        has_effect = has_effect || std::ranges::any_of(result.faults, [](const auto& kind) {
                         return kind.second.effective > 0;
                     });
        outcome.beyond += one->is_beyond_budget ? 1U : 0U;
        outcome.unavailable += one->is_unavailable ? 1U : 0U;
        outcome.events += result.events;
        outcome.virtual_ns += result.virtual_ns;
        outcome.wall_ns += result.wall_ns;
        outcome.acked += static_cast<std::uint64_t>(result.acked);
        outcome.asked += result.asked;
        outcome.never_sent += result.never_sent;
        outcome.lost_legally += result.lost_legally;
        outcome.is_nondeterministic |= std::ranges::contains(result.violated, nondeterminism);
        outcome.excused += result.is_excused ? 1U : 0U;
        outcome.passed += result.verdict == name_of(RunVerdict::pass) ? 1U : 0U;
        outcome.failed += result.verdict == name_of(RunVerdict::fail) ? 1U : 0U;
        outcome.voided += result.verdict == name_of(RunVerdict::void_run) ? 1U : 0U;
        outcome.inconclusive += result.verdict == name_of(RunVerdict::inconclusive) ? 1U : 0U;
        if (scenario.expect.kind != ExpectSpec::Kind::holds && result.expected) {
            ++outcome.found;
        }
        for (std::uint32_t const index : result.sometimes) {
            hit.insert(scenario.expect.sometimes[index]);
        }
        if (!on_result(*one)) {
            break;
        }
    }
    if (outcome.runs >= std::min(scenario.run.seed_count, seeds_to_judge_reach)) {
        for (const std::string& name : scenario.expect.sometimes) {
            if (!hit.contains(name) && (options.judge || broker::probe_named(name))) {
                outcome.missed.push_back(name);
            }
        }
    }
    outcome.has_only_idle_faults = !scenario.faults.random.empty() &&
                                   outcome.runs >= seeds_to_judge_reach && has_faults &&
                                   !has_effect;
    outcome.code = code_of(scenario, outcome);
    return outcome;
}

}  // namespace brokersim
