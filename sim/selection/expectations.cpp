// Derives seeds, and applies a scenario's expectations to their results.
#include "sim/selection/expectations.h"

#include "broker_core/base/probes.h"
#include "reports/finding.h"
#include "reports/results/results.h"
#include "scenarios/src/format/properties.h"
#include "scenarios/src/format/systems.h"
#include "scenarios/writer.h"

#include <algorithm>
#include <set>
#include <string_view>

namespace brokersim {
namespace {

bool is_of_liveness(std::string_view rule) {
    return std::ranges::count(ids_of_property("liveness"), rule) > 0;
}

}  // namespace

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
        add(seed ? derived_seed(*seed, k) : broker::mix64(k));
    }
    seeds.resize(count.value_or(seeds.size()));
    return seeds;
}
void expect_patch(Scenario& scenario, const std::string& bug) {
    if (!has_planted_bugs(scenario.system)) {
        fail_with(ExitCode::scenario, "{} names another system, and a patch changes the broker",
                  scenario.name);
    }
    scenario.plant = bug;
    scenario.expect = {.kind = ExpectSpec::Kind::violates,
                       .violates = std::string{any_property},
                       .max_ack_gap = scenario.expect.max_ack_gap,
                       .that = scenario.expect.that};
    scenario.expect.in_seeds_at_least_ppb = 0;
    scenario.regressions.clear();
}

Scenario without_bug(Scenario scenario) {
    scenario.plant.clear();
    scenario.expect = {.holds = {"safety", "liveness"},
                       .max_ack_gap = scenario.expect.max_ack_gap,
                       .that = scenario.expect.that};
    scenario.hash = hash_scenario(scenario);
    return scenario;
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

std::uint64_t findings_needed(const ExpectSpec& expect, std::uint64_t runs) {
    constexpr std::uint64_t billion = 1'000'000'000;
    if (runs < expect.in_seeds_of) {
        return 1;
    }
    return std::max<std::uint64_t>((expect.in_seeds_at_least_ppb * runs + billion - 1) / billion,
                                   1);
}
ScenarioVerdict judge_seeds(const Scenario& scenario, const reports::ChunkResult& sums,
                            const RunOptions& options) {
    ScenarioVerdict verdict;
    const ExpectSpec& expect = scenario.expect;
    bool const had_chance = sums.seeds >= std::min(scenario.run.seed_count, seeds_to_judge_reach);
    for (std::uint32_t i = 0; had_chance && i < expect.sometimes.size(); ++i) {
        if (!std::ranges::contains(sums.sometimes, i) &&
            (options.judge || broker::probe_named(expect.sometimes[i]))) {
            verdict.missed.push_back(expect.sometimes[i]);
        }
    }
    verdict.has_only_idle_faults = !scenario.faults.random.empty() &&
                                   sums.seeds >= seeds_to_judge_reach && !sums.faults.empty() &&
                                   std::ranges::none_of(sums.faults, [](const auto& kind) {
                                       return kind.second.seeds_effective > 0;
                                   });

    for (const reports::ShareSums& share : sums.shares) {
        if (std::string breach = share.breach(); !breach.empty()) {
            verdict.broken_shares.push_back(std::move(breach));
        }
    }

    bool const holds = expect.kind == ExpectSpec::Kind::holds;
    std::uint64_t const needed =
        expect.kind == ExpectSpec::Kind::voids ? sums.seeds : findings_needed(expect, sums.seeds);
    bool const proves_too_little =
        reports::prove_too_little(sums.voided + sums.inconclusive, sums.seeds) ||
        verdict.has_only_idle_faults || sums.excused > 0;
    // A planted bug may keep the broker from reaching probes that the base scenario expects.
    bool const has_missed = !verdict.missed.empty() && scenario.plant.empty();
    if (sums.seeds == 0) {
        verdict.code = ExitCode::nothing_ran;
    } else if (holds ? sums.failed > 0 || !verdict.broken_shares.empty() : sums.expected < needed) {
        verdict.code = ExitCode::finding;
    } else if (has_missed || (holds && proves_too_little)) {
        verdict.code = ExitCode::inconclusive;
    }
    return verdict;
}

}  // namespace brokersim
