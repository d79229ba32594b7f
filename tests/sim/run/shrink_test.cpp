// What a shrunk scenario keeps of its failure.
#include "sim/run/shrink.h"

#include "reports/results/groups.h"
#include "sim/run.h"
#include "tests/support/written_scenario.h"

#include <catch2/catch.hpp>

namespace brokersim {
namespace {

Scenario without_time_to_settle() {
    return test::written_scenario("no-time-to-settle", R"({
        "format": 1, "name": "no-time-to-settle", "why": "A test.",
        "cluster": {"brokers": 3, "topics": [{"name": "orders", "partitions": 1}]},
        "workload": {"messages": 20, "rate": "20/s"},
        "faults": {"script": [{"id": "power", "at": "500ms", "do": "crash", "target": "all",
                               "args": {"kind": "power"}}]},
        "run": {"virtual_time": "1s", "settle": "20ms"},
        "expect": {"holds": ["safety", "liveness"]}})");
}

}  // namespace

TEST_CASE("shrink: an attempt that lacks the time to settle is no other failure", "[sim]") {
    Scenario const scenario = without_time_to_settle();
    RunResult const run = run_once(scenario, 5);
    ShrinkOptions options;
    options.path = "shrunk.json";

    ShrinkResult const result = shrink(scenario, run.plan, 5, run.signature, options);

    CHECK(result.started);
    CHECK(result.others.empty());
}

TEST_CASE("shrink: a first attempt that ends too early loses nothing", "[sim]") {
    Scenario const scenario = without_time_to_settle();
    RunResult const run = run_once(scenario, 5);
    ShrinkOptions options;
    options.path = "shrunk.json";
    options.violated_at = Time{};  // before the fault that the failure needs

    ShrinkResult const result = shrink(scenario, run.plan, 5, run.signature, options);

    REQUIRE(result.started);
    CHECK(reports::group_of(run_once(result.scenario, result.seed).signature) ==
          reports::group_of(run.signature));
}

TEST_CASE("shrink: an attempt that another process has lost is made here", "[sim]") {
    Scenario const scenario = without_time_to_settle();
    RunResult const run = run_once(scenario, 5);
    ShrinkOptions options;
    options.path = "shrunk.json";
    ShrinkResult const alone = shrink(scenario, run.plan, 5, run.signature, options);
    bool has_spread = false;
    options.spread = [&](std::uint64_t, const auto&) {
        has_spread = true;
        return std::vector<std::string>{"CRASH"};  // and none for the later seeds
    };

    ShrinkResult const result = shrink(scenario, run.plan, 5, run.signature, options);

    CHECK(has_spread);
    REQUIRE(result.started);
    CHECK(result.seed == alone.seed);
    CHECK(result.after.events == alone.after.events);
}

TEST_CASE("shrink: a run with the signature and without the mechanism is not kept", "[sim]") {
    Scenario const scenario = without_time_to_settle();
    RunResult const run = run_once(scenario, 5);
    REQUIRE(run.verdict == RunVerdict::fail);
    ShrinkOptions options;
    options.path = "shrunk.json";
    CHECK(shrink(scenario, run.plan, 5, run.signature, options).started);

    options.mechanism = Mechanism::short_write_ignored;
    CHECK_FALSE(shrink(scenario, run.plan, 5, run.signature, options).started);
}

}  // namespace brokersim
