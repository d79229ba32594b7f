// Tests of the combined result of a scenario's seeds.
#include "sim/harness/scenario_runs.h"

#include "sim/harness/seed_plan.h"

#include <catch2/catch.hpp>

#include <set>

namespace brokersim {
namespace {

ScenarioOutcome outcome_of(std::uint64_t runs, std::uint64_t voided, std::uint64_t inconclusive) {
    ScenarioOutcome outcome;
    outcome.runs = runs;
    outcome.voided = voided;
    outcome.inconclusive = inconclusive;
    return outcome;
}

}  // namespace

TEST_CASE("campaign: the nights of consecutive job numbers share no seed", "[command]") {
    std::set<std::uint64_t> seeds;
    for (std::uint64_t night = 20'260'101; night < 20'260'111; ++night) {
        for (std::uint64_t k = 0; k < 1'000; ++k) {
            seeds.insert(SeedPlan::seed_of(night, k));
        }
    }
    CHECK(seeds.size() == 10'000);
}

TEST_CASE("run: one seed in a hundred may prove nothing", "[command]") {
    Scenario const holds;

    CHECK(code_of(holds, outcome_of(1, 0, 0)) == ExitCode::ok);
    CHECK(code_of(holds, outcome_of(0, 0, 0)) == ExitCode::nothing_ran);
    CHECK(code_of(holds, outcome_of(99, 0, 1)) == ExitCode::inconclusive);
    CHECK(code_of(holds, outcome_of(99, 1, 0)) == ExitCode::inconclusive);
    CHECK(code_of(holds, outcome_of(100, 1, 0)) == ExitCode::ok);
    CHECK(code_of(holds, outcome_of(200, 1, 1)) == ExitCode::ok);
    CHECK(code_of(holds, outcome_of(200, 1, 2)) == ExitCode::inconclusive);

    ScenarioOutcome failed = outcome_of(1000, 0, 0);
    failed.failed = 1;
    CHECK(code_of(holds, failed) == ExitCode::finding);

    ScenarioOutcome missed = outcome_of(1000, 0, 0);
    missed.missed = {"space_short"};
    CHECK(code_of(holds, missed) == ExitCode::inconclusive);
}

}  // namespace brokersim
