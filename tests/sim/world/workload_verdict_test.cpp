// Tests of the verdicts of runs with too little work, and with much work that has a cause.
#include "sim/run.h"
#include "tests/support/written_scenario.h"

#include <catch2/catch.hpp>

#include <string>

namespace brokersim {
namespace {

/// Three brokers and one partition, with these keys.
RunResult run_with_keys(const std::string& keys) {
    std::string const text =
        R"({"format": 1, "name": "work", "why": "A test.", "extends": "base-three-brokers.json",
            "cluster": {"topics": [{"name": "orders"}]}, )" +
        keys + "}";
    return run_once(test::written_scenario("work", text), 1);
}

}  // namespace

TEST_CASE("verdict: a workload whose batches are all too large proves nothing", "[sim]") {
    std::string const large = R"("workload": {"producers": 1, "messages": 100, "rate": "2000/s",
        "payload": "16KiB", "batch_records": 100, "linger": "1s"})";
    std::string const faults =
        GENERATE("", R"(, "faults": {"random": {"duplicate": {"probability": 0.5}}})");

    RunResult const run = run_with_keys(large + faults);

    REQUIRE(run.verdict == RunVerdict::inconclusive);
    CHECK_THAT(run.inconclusive_reasons.front(),
               Catch::Contains("100 failed") && Catch::Contains("too large"));
    CHECK(
        run_with_keys(large + faults + R"(, "expect": {"reaches": ["produce_refused"]})").verdict ==
        RunVerdict::pass);
}

TEST_CASE("verdict: faults may starve a workload", "[sim]") {
    RunResult const run = run_with_keys(R"(
        "workload": {"messages": 10, "delivery_timeout": "1s"},
        "faults": {"script": [{"id": "down", "at": "0s", "do": "crash", "target": "all"}]})");

    CHECK(run.never_sent == 10);
    CHECK(run.verdict == RunVerdict::pass);
}

TEST_CASE("verdict: a step whose event does not happen counts as never sent", "[sim]") {
    std::string const steps = R"("workload": {"messages": null, "steps": [
        {"id": "late", "messages": 10, "when": {"event": "node_down"}})";

    RunResult const alone = run_with_keys(steps + "]}");
    RunResult const second = run_with_keys(steps + R"(, {"id": "one", "at": "0s"}]})");

    CHECK(alone.verdict == RunVerdict::inconclusive);
    CHECK(second.verdict == RunVerdict::pass);
    CHECK(second.asked == 11);
    CHECK(second.never_sent == 10);
}

TEST_CASE("L5: restarts and short heartbeats explain their events", "[sim]") {
    std::string const keys = GENERATE(
        R"("faults": {"random": {"crash_loop":
               {"every": "200ms", "target": "all", "args": {"times": 100, "kind": "process"}}}},
           "run": {"virtual_time": "4s"})",
        R"("tuning": {"raft.heartbeat": "100us"}, "run": {"virtual_time": "4s"},
           "faults": {"script": [{"id": "fast", "at": "0s", "do": "clock_drift", "target": "all",
                                  "args": {"ppm": 1000000}}]})");

    CHECK(run_with_keys(R"("workload": {"messages": 10}, )" + keys).verdict == RunVerdict::pass);
}

TEST_CASE("verdict: a factor has no effect on operations that take no time", "[sim]") {
    std::string const kind = GENERATE("slow_disk", "slow_link");
    std::string const text =
        R"({"format": 1, "name": "work", "why": "A test.", "extends": "base-three-brokers.json",
            "cluster": {"network": {"latency": "0s", "client_latency": "0s"},
                        "disk": {"write": "0s", "sync": "0s"}},
            "faults": {"script": [{"id": "slow", "at": "0s", "target": "n1", "do": ")" +
        kind + R"("}]}})";

    CHECK(run_once(test::written_scenario("work", text), 1).verdict == RunVerdict::void_run);
}

}  // namespace brokersim
