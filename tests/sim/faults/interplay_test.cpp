// Tests of faults that overlap, that wait for each other, and that a workload waits for.
#include "sim/run.h"
#include "tests/support/written_scenario.h"

#include <catch2/catch.hpp>

#include <algorithm>
#include <string>

namespace brokersim {
namespace {

using namespace broker::literals;

/// Three brokers; `more`: other keys of the file, each with a comma before it.
RunResult run_script(const std::string& script, const std::string& more = "",
                     const std::string& limits = "{}") {
    std::string const text =
        R"({"format": 1, "name": "interplay", "why": "A test.", "run": {"virtual_time": "8s"},
            "extends": "base-three-brokers.json", "faults": {"script": [)" +
        script + R"(], "limits": )" + limits + "}" + more + "}";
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

TEST_CASE("interplay: heal sets off no later part of a fault", "[sim]") {
    std::string const fault =
        GENERATE(R"("crash", "at": "1s", "for": "5s", "args": {"kind": "serve_then_power"})",
                 R"("stale_image", "at": "6s", "args": {"age": "5s"})");

    RunResult const run = run_script(R"({"id": "it", "target": "n1", "do": )" + fault + R"(},
        {"id": "heal", "at": "2s", "do": "heal"},
        {"id": "mark", "do": "clock_forward", "target": "n2",
         "when": {"event": "fault_ended", "id": "it"}})");

    Duration const after_heal = run.faults[2].fired_at - run.faults[1].fired_at;
    CHECK((fault.starts_with(R"("crash)") ? after_heal == 0_s : after_heal >= 4_s));
}

TEST_CASE("interplay: an armed partition has the brokers of its first group", "[sim]") {
    RunResult const run = run_script(R"json(
        {"id": "cut", "do": "partition", "at": "1s", "for": "1s", "arm": {"on": "sync"},
         "topology": [["n3"], ["rest"]]},
        {"id": "down", "do": "crash", "at": "1500ms", "for": "1s", "target": "same(cut)"})json",
                                     "", R"({"max_down": 1})");

    CHECK(run.faults[1].fate == ElementFate::effective);
}

TEST_CASE("interplay: the limits count a broker whose disk is about to fail", "[sim]") {
    std::string const limits = GENERATE(R"({"max_down": 1})", R"({"keep_quorum": true})");

    RunResult const run = run_script(R"(
        {"id": "disk", "do": "sync_error", "at": "1s", "target": "n1",
         "args": {"nth": 10}},
        {"id": "early", "do": "crash", "at": "1010ms", "for": "1s", "target": "n2"},
        {"id": "late", "do": "crash", "at": "5s", "for": "1s", "target": "n2"},
        {"id": "back", "do": "restart", "at": "3s", "target": "n1"})",
                                     "", limits);

    CHECK(run.faults[1].fate == ElementFate::refused);
    CHECK(run.faults[2].fate == ElementFate::effective);
}

TEST_CASE("interplay: a rolling restart waits for a quorum", "[sim]") {
    RunResult const run = run_script(R"(
        {"id": "roll", "do": "rolling_restart", "at": "1s", "target": "all", "args": {"by": "1s"}},
        {"id": "cut", "do": "partition", "at": "1500ms", "for": "3s",
         "topology": [["n1"], ["rest"]]},
        {"id": "mark", "do": "clock_forward", "target": "n3",
         "when": {"event": "node_down", "target": "n2"}})",
                                     "", R"({"keep_quorum": true})");

    CHECK(run.faults[2].fired_at >= run.faults[1].fired_at + 3_s);
}

TEST_CASE("interplay: a failed transfer gets no credit for a later one", "[sim]") {
    RunResult const run = run_script(R"(
        {"id": "pause", "do": "pause", "at": "1s", "for": "3s", "target": "n3"},
        {"id": "fails", "do": "transfer_leader", "at": "1100ms", "target": "n3",
         "args": {"partition": "orders/0"}},
        {"id": "works", "do": "transfer_leader", "at": "6s", "target": "n3",
         "args": {"partition": "orders/0"}})");

    CHECK(run.faults[1].fate == ElementFate::fired);
    CHECK(run.faults[2].fate == ElementFate::effective);
}

TEST_CASE("interplay: the clock of a suspended machine runs again after a crash", "[sim]") {
    RunResult const run = run_script(R"(
        {"id": "sleep", "do": "suspend", "at": "1s", "for": "6s", "target": "all"},
        {"id": "down", "do": "crash", "at": "2s", "for": "100ms", "target": "majority",
         "args": {"kind": "process"}},
        {"id": "mark", "do": "clock_forward", "target": "source",
         "when": {"event": "leader_elected"}})");

    REQUIRE(run.faults[2].fate == ElementFate::effective);
    CHECK(run.faults[2].fired_at < run.faults[1].fired_at + 2_s);
}

TEST_CASE("interplay: a fault ends on each of its brokers", "[sim]") {
    RunResult const run = run_script(R"(
        {"id": "pause", "do": "pause", "at": "1s", "for": "1s", "target": "all"},
        {"id": "mark", "do": "clock_forward", "target": "source",
         "when": {"event": "fault_ended", "id": "pause", "target": "n2"}})");

    CHECK(run.faults[1].fate == ElementFate::effective);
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

TEST_CASE("interplay: the restart that follows damage waits for the limits", "[sim]") {
    std::string const damage =
        GENERATE(R"("stale_read")", R"("read_flip", "args": {"while_up": true})",
                 R"("stale_image", "for": "100ms")");

    RunResult const run = run_script(R"({"id": "it", "at": "1s", "target": "n1", "do": )" + damage +
                                         R"(},
        {"id": "down", "do": "crash", "at": "1001ms", "for": "6s", "target": "n2",
         "args": {"kind": "process"}},
        {"id": "mark", "do": "clock_forward", "target": "n3",
         "when": {"event": "node_down", "target": "n1"}})",
                                     "", R"({"max_down": 1, "budget": "beyond"})");

    INFO(damage);
    REQUIRE(run.faults[2].fate == ElementFate::effective);
    CHECK(run.faults[2].fired_at >= run.faults[1].fired_at + 6_s);
}

TEST_CASE("interplay: a rolling restart that the limits hold for good voids the run", "[sim]") {
    RunResult const run = run_script(R"(
        {"id": "roll", "at": "1s", "do": "rolling_restart", "target": "all", "args": {"by": "1s"}},
        {"id": "down", "when": {"event": "node_up"}, "do": "crash", "target": "n1"})",
                                     "", R"({"max_down": 1})");

    CHECK(run.verdict == RunVerdict::void_run);
    CHECK(std::ranges::count(run.void_kinds, VoidReason::fault_refused) == 1);
}

TEST_CASE("interplay: no limit lets the only initial voter forget its term", "[sim]") {
    RunResult const run = run_script(
        R"({"id": "it", "at": "1s", "do": "wipe", "target": "n1",
            "args": {"keeps_identity": true}})",
        R"(, "cluster": {"topics": [{"name": "pair", "partitions": 1, "replication_factor": 2},
            {"name": "alone", "partitions": 3, "replication_factor": 1}]})",
        R"({"budget": "beyond", "unsafe_wipe": true})");

    CHECK(run.violated.empty());
    REQUIRE(run.void_reasons.size() == 1);
    CHECK(run.void_reasons[0].ends_with("in a term that it has led"));
}

TEST_CASE("interplay: damage that ends early starts its broker", "[sim]") {
    CHECK(downtime_of_n1(R"({"id": "it", "at": "1s", "do": "lost_write", "target": "n1",
        "for": "1ms", "args": {"lost_at": "tail"}})") == 1_ms);
    CHECK(downtime_of_n1(R"({"id": "it", "at": "1s", "do": "sector_error", "target": "n1"},
        {"id": "heal", "when": {"event": "fault_started", "id": "it", "after": "1ms"},
         "do": "heal"})") == 1_ms);
}

TEST_CASE("interplay: damage that the budget refuses on one broker voids the run", "[sim]") {
    std::string const kind = GENERATE("wipe", "replace", "bit_rot");

    RunResult const run =
        run_script(R"({"id": "it", "at": "1s", "target": "majority", "do": ")" + kind + "\"}");

    CHECK(run.faults[0].target.find(',') == std::string::npos);
    CHECK(run.verdict == RunVerdict::void_run);
    CHECK(run.void_kinds == std::vector{VoidReason::fault_refused});
}

TEST_CASE("interplay: max_damaged counts all disks that a forced change replaces", "[sim]") {
    int const most = GENERATE(0, 1, 2);
    RunResult const run = run_script(
        R"({"id": "lag", "at": "100ms", "do": "crash", "target": "n1", "for": "2s",
            "args": {"kind": "process"}},
           {"id": "two", "at": "2s", "do": "crash", "target": "n2"},
           {"id": "three", "at": "2s", "do": "crash", "target": "n3"},
           {"id": "force", "at": "3s", "do": "force_reconfigure"})",
        "", R"({"budget": "beyond", "max_damaged": )" + std::to_string(most) + "}");
    CHECK(run.faults.back().fate == (most < 2 ? ElementFate::refused : ElementFate::effective));
    CHECK(run.verdict == (most < 2 ? RunVerdict::void_run : RunVerdict::pass));
}

TEST_CASE("interplay: a topic that was created again is deleted by its name", "[sim]") {
    RunResult const run = run_script(
        R"({"id": "first", "at": "1s", "do": "delete_topic", "args": {"topic": "orders"}},
           {"id": "again", "at": "2s", "do": "create_topic", "args": {"topic": "orders"}},
           {"id": "second", "at": "4s", "do": "delete_topic", "args": {"topic": "orders"}})");
    CHECK(run.faults.back().fate == ElementFate::effective);
    CHECK(run.verdict == RunVerdict::pass);
}

TEST_CASE("interplay: a wiped disk counts as damaged until its broker votes again", "[sim]") {
    RunResult const run = run_script(
        R"({"id": "one", "at": "1s", "do": "wipe", "target": "n1"},
           {"id": "two", "at": "1001ms", "do": "wipe", "target": "n2", "may_miss": true},
           {"id": "late", "at": "6s", "do": "wipe", "target": "n3"})",
        "", R"({"budget": "beyond", "max_damaged": 1})");
    CHECK(run.faults[1].effective_at - run.faults[0].effective_at > 100_ms);
    CHECK(run.verdict == RunVerdict::pass);
}

TEST_CASE("interplay: max_down counts a broker that a fault is about to stop", "[sim]") {
    std::string const kind = GENERATE(R"("crash", "args": {"kind": "power", "retract": true}})",
                                      R"("disk_full", "args": {"full_at": "sync"}})");
    RunResult const run = run_script(
        R"({"id": "one", "at": "500ms", "target": "n1", "for": "2s", "do": )" + kind +
            R"(, {"id": "two", "at": "500ms", "target": "n2", "for": "2s", "do": )" + kind,
        R"(, "cluster": {"durability": "write_cache"})", R"({"max_down": 1})");
    CHECK(std::ranges::count(run.faults, ElementFate::refused, &FaultLine::fate) == 1);
}

TEST_CASE("interplay: the power loss of serve_then_power waits for max_down", "[sim]") {
    RunResult const run = run_script(
        R"({"id": "one", "at": "1s", "do": "crash", "target": "n1", "for": "100ms",
            "args": {"kind": "serve_then_power"}},
           {"id": "two", "at": "1101ms", "do": "crash", "target": "n2", "for": "3s",
            "args": {"kind": "process"}},
           {"id": "mark", "do": "clock_forward", "target": "n3",
            "when": {"event": "node_down", "target": "n1", "nth": 2}})",
        "", R"({"max_down": 1})");
    REQUIRE(run.faults.back().fate == ElementFate::effective);
    CHECK(run.faults.back().fired_at - run.faults.front().fired_at > 3_s);
}

TEST_CASE("interplay: a power loss that max_down never permits voids the run", "[sim]") {
    std::string const kind = GENERATE(R"("for": "100ms", "do": "crash",
                                         "args": {"kind": "serve_then_power"}})",
                                      R"("for": "200ms", "do": "lost_fsync",
                                         "args": {"then_power": true}})");
    RunResult const run =
        run_script(R"({"id": "one", "at": "1s", "target": "n1", )" + kind +
                       R"(, {"id": "two", "at": "1101ms", "do": "crash", "target": "n2",
                  "args": {"kind": "process"}})",
                   "", R"({"max_down": 1})");
    CHECK(run.void_kinds == std::vector{VoidReason::fault_refused});
    CHECK_THAT(run.void_reasons.at(0), Catch::Contains("did not let its power fail"));
}

TEST_CASE("interplay: a forced change that is refused for one partition voids the run", "[sim]") {
    int const most = GENERATE(1, 2);
    RunResult const run = run_script(
        R"({"id": "one", "at": "1s", "do": "crash", "target": "n1", "args": {"kind": "process"}},
           {"id": "two", "at": "1s", "do": "crash", "target": "n3", "args": {"kind": "process"}},
           {"id": "force", "at": "3s", "do": "force_reconfigure"})",
        R"(, "cluster": {"brokers": 4, "topics": [{"name": "orders", "partitions": 4,
                         "replication_factor": 2, "min_insync_replicas": 1}]})",
        R"({"budget": "beyond", "max_damaged": )" + std::to_string(most) + "}");
    CHECK(run.faults.back().fate == ElementFate::effective);
    CHECK(run.verdict == (most < 2 ? RunVerdict::void_run : RunVerdict::pass));
}

TEST_CASE("interplay: a wrong read while the broker serves takes no budget", "[sim]") {
    RunResult const run = run_script(
        R"({"id": "flip", "at": "1s", "do": "read_flip", "target": "n1",
            "args": {"while_up": true}})",
        R"(, "cluster": {"brokers": 1, "topics": [{"name": "orders", "replication_factor": 1}]})",
        GENERATE("{}", R"({"budget": "beyond"})"));
    CHECK(run.excesses.empty());
    CHECK(run.verdict == RunVerdict::pass);
}

}  // namespace brokersim
