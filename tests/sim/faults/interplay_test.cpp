// Tests of faults that overlap, that wait for each other, and that a workload waits for.
#include "sim/run/run.h"
#include "tests/support/written_scenario.h"

#include <catch2/catch.hpp>

#include <string>

namespace brokersim {
namespace {

using namespace broker::literals;

/// Three brokers; `more`: other keys of the file, each with a comma before it.
RunResult run_script(const std::string& script, const std::string& more = "") {
    std::string const text =
        R"({"format": 1, "name": "interplay", "why": "A test.", "run": {"virtual_time": "8s"},
            "extends": "base-three-brokers.json", "faults": {"script": [)" +
        script + "]}" + more + "}";
    return run_once(test::written_scenario("interplay", text), 1);
}

/// The time from the first fault of the script to the first restart of n1.
Duration downtime_of_n1(const std::string& script) {
    RunResult const run = run_script(script + R"(, {"id": "mark", "do": "clock_forward",
        "target": "n2", "when": {"event": "node_up", "target": "n1"}})");
    REQUIRE(run.faults.back().fate == ElementFate::effective);
    return run.faults.back().fired_at - run.faults.front().fired_at;
}

}  // namespace

TEST_CASE("interplay: only restart and heal shorten a scripted downtime", "[sim]") {
    std::string const kind = GENERATE(R"("crash", "args": {"kind": "process"})", R"("shutdown")");
    std::string const down = R"({"id": "down", "at": "1s", "target": "n1", "for": "5s", "do": )" +
                             kind + R"(}, {"id": "other", "at": "2s", "do": )";

    for (const char* const other :
         {R"("bit_rot", "target": "n1", "for": "100ms"})",
          R"("write_error", "target": "all", "for": "500ms"})",
          R"("crash", "target": "all", "for": "500ms", "args": {"kind": "power"}})",
          R"("shutdown", "target": "all", "for": "500ms"})", R"("all_down", "for": "500ms"})",
          R"("rolling_restart", "target": "all"})"}) {
        INFO(other);
        CHECK(downtime_of_n1(down + other) == 5_s);
    }
    CHECK(downtime_of_n1(down + R"("crash", "target": "all", "for": "5s"})") == 6_s);
    CHECK(downtime_of_n1(down + R"("restart", "target": "n1"})") == 1_s);
    CHECK(downtime_of_n1(down + R"("heal"})") == 1_s);
}

TEST_CASE("interplay: heal starts the broker that a rolling restart has stopped", "[sim]") {
    CHECK(downtime_of_n1(R"(
        {"id": "roll", "at": "1s", "do": "rolling_restart", "target": "all", "args": {"by": "3s"}},
        {"id": "heal", "at": "2s", "do": "heal"})") == 1_s);
}

TEST_CASE("interplay: a step can wait for the start and the end of any fault", "[sim]") {
    std::string const event = GENERATE("fault_started", "fault_ended");
    std::string const fault = GENERATE(R"("crash", "for": "1s")", R"("wipe")");

    RunResult const run =
        run_script(R"({"id": "it", "at": "1s", "target": "n1", "do": )" + fault + "}",
                   R"(, "workload": {"messages": null, "steps": [
                      {"id": "burst", "messages": 10, "when": {"id": "it", "event": ")" +
                       event + "\"}}]}");

    CHECK(run.verdict == RunVerdict::pass);
    CHECK(run.judgement.sums.acked > 10);
    CHECK(run.never_sent == 0);
}

}  // namespace brokersim
