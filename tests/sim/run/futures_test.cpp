// Tests of futures: they share the past with their run, and only a significant rise decides.
#include "sim/run/futures.h"

#include "tests/support/library_scenario.h"

#include <catch2/catch.hpp>

#include <algorithm>
#include <string>
#include <vector>

namespace brokersim {

TEST_CASE("futures: they repeat the run up to their event, with the faults that wait", "[sim]") {
    Scenario const swarm = test::library_scenario("swarm/quick-swarm.json");
    int compared = 0;
    for (std::uint64_t seed = 1; seed <= 6; ++seed) {
        RunResult const run = run_once(swarm, seed, RunOptions{});
        if (run.checkpoints.empty()) {
            continue;
        }
        FutureOptions options;
        options.runs = 1;
        std::size_t const middle = (run.checkpoints.size() - 1) / 2;
        options.last = Trace::checkpoint_every * (middle + 1);
        options.count = [&](reports::FuturesAfter& point, const PlayFuture& play) {
            RunResult const future = play(0, nullptr);
            bool const shares_past = future.checkpoints.size() > middle &&
                                     future.checkpoints[middle] == run.checkpoints[middle];
            point.failed = shares_past ? 1U : 0U;
        };

        reports::FutureCurve const curve = draw_futures(swarm, seed, options);

        INFO("seed " << seed);
        CHECK(curve.points.front().failed == 0);
        CHECK(curve.points.back().event == options.last);
        CHECK(curve.points.back().failed == 1);
        ++compared;
    }
    CHECK(compared >= 3);
}

TEST_CASE("futures: the curve goes on until all fail, and narrows down a rise", "[sim]") {
    Scenario const scenario = test::library_scenario("base/base-one-broker.json");
    RunResult const run = run_once(scenario, 1, RunOptions{});
    // Stands in for the runs: so many of 40 futures fail, in the order of the questions.
    std::vector<std::uint64_t> shares;
    std::size_t asked = 0;
    FutureOptions options;
    options.last = run.events / 2;
    options.count = [&](reports::FuturesAfter& point, const PlayFuture& /*play*/) {
        point.failed = shares[std::min(asked++, shares.size() - 1)];
    };

    SECTION("chance") {
        shares = {30, 24, 33, 25, 31, 28, 34, 30, 33, 31, 34, 33, 32};
        reports::FutureCurve const curve = draw_futures(scenario, 1, options);
        CHECK(curve.points.back().event == run.events);
        CHECK(curve.step == 0);
    }
    SECTION("a signal during the third point") {
        shares = {40};
        options.stops = [&] { return asked >= 3; };
        reports::FutureCurve const curve = draw_futures(scenario, 1, options);
        CHECK(curve.points.size() == 2);
        CHECK(reports::futures_sentence(curve) == "stopped early; no rise so far");
    }
    SECTION("a step") {
        shares.assign(13, 4);
        shares.push_back(40);
        reports::FutureCurve const curve = draw_futures(scenario, 1, options);
        CHECK(curve.points[curve.before].event == options.last);
        CHECK(curve.points[curve.step].event == options.last + 1);
    }
}

}  // namespace brokersim
