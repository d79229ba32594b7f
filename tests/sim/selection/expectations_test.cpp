// Tests of the combined result of a scenario's seeds.

#include "sim/selection/expectations.h"

#include <catch2/catch.hpp>

#include <set>

namespace brokersim {
namespace {

ExitCode code_of(const Scenario& scenario, std::uint64_t runs, std::uint64_t voided,
                 std::uint64_t inconclusive, std::uint64_t failed = 0) {
    return judge_seeds(
               scenario,
               {.seeds = runs, .failed = failed, .voided = voided, .inconclusive = inconclusive},
               {})
        .code;
}

}  // namespace

TEST_CASE("campaign: the nights of consecutive job numbers share no seed", "[command]") {
    std::set<std::uint64_t> seeds;
    for (std::uint64_t night = 20'260'101; night < 20'260'111; ++night) {
        for (std::uint64_t k = 0; k < 1'000; ++k) {
            seeds.insert(derived_seed(night, k));
        }
    }
    CHECK(seeds.size() == 10'000);
}

TEST_CASE("run: one seed in a hundred may prove nothing", "[command]") {
    Scenario const holds;

    CHECK(code_of(holds, 1, 0, 0) == ExitCode::ok);
    CHECK(code_of(holds, 0, 0, 0) == ExitCode::nothing_ran);
    CHECK(code_of(holds, 99, 0, 1) == ExitCode::inconclusive);
    CHECK(code_of(holds, 99, 1, 0) == ExitCode::inconclusive);
    CHECK(code_of(holds, 100, 1, 0) == ExitCode::ok);
    CHECK(code_of(holds, 200, 1, 1) == ExitCode::ok);
    CHECK(code_of(holds, 200, 1, 2) == ExitCode::inconclusive);

    CHECK(code_of(holds, 1000, 0, 0, 1) == ExitCode::finding);
    Scenario blind;
    blind.expect.sometimes = {"space_short"};
    CHECK(code_of(blind, 1000, 0, 0) == ExitCode::inconclusive);
}

}  // namespace brokersim
