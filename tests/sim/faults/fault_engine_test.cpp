// Tests of triggers, targets and limits of faults, in whole runs.
#include "sim/findings/run_text.h"
#include "sim/run.h"
#include "tests/support/written_scenario.h"

#include <catch2/catch.hpp>

#include <algorithm>
#include <string>

namespace brokersim {
namespace {

/// Three brokers, no faults but these; `more`: other keys, each with a comma before it.
Scenario with_script(const std::string& script, const std::string& more = "") {
    return test::written_scenario(
        "engine",
        R"j({"format": 1, "name": "engine", "why": "A test.", "extends": "base-three-brokers.json",
            "run": {"virtual_time": "8s"}, "faults": {"script": [)j" +
            script + "]" + more + "}}");
}

const FaultLine& fault_of(const RunResult& run, std::string_view id) {
    auto const it = std::find_if(run.faults.begin(), run.faults.end(),
                                 [&](const FaultLine& line) { return line.id == id; });
    REQUIRE(it != run.faults.end());
    return *it;
}

bool was_refused(const RunResult& run) {
    return std::count(run.void_kinds.begin(), run.void_kinds.end(), VoidReason::fault_refused) > 0;
}

constexpr std::uint64_t seeds[] = {1, 2, 3};

}  // namespace

TEST_CASE("engine: keep_quorum counts isolated brokers, and reports its refusals", "[sim]") {
    std::string const cut =
        R"j({"id": "cut", "at": "1s", "do": "partition", "topology": [["n3"], ["rest"]],)j"
        R"j("for": "4s"},)j"
        R"j({"id": "fall", "at": "2s", "do": "crash", "target": "n1", "for": "500ms",
            "args": {"kind": "process"}})j";
    std::string const fall =
        R"j({"id": "fall", "at": "1s", "do": "crash", "target": "n1", "for": "4s",
            "args": {"kind": "process"}},)j"
        R"j({"id": "cut", "at": "2s", "do": "partition", "topology": [["n3"], ["rest"]],
            "for": "500ms"})j";
    std::string const keeps = R"j(, "limits": {"keep_quorum": true})j";

    for (std::uint64_t const seed : seeds) {
        INFO("seed " << seed);
        RunResult const crash_second = run_once(with_script(cut, keeps), seed);
        RunResult const cut_second = run_once(with_script(fall, keeps), seed);

        CHECK(fault_of(crash_second, "cut").fate == ElementFate::effective);
        CHECK(fault_of(crash_second, "fall").fate == ElementFate::refused);
        CHECK(was_refused(crash_second));
        CHECK(fault_of(cut_second, "fall").fate == ElementFate::effective);
        CHECK(fault_of(cut_second, "cut").fate == ElementFate::refused);
        CHECK(was_refused(cut_second));
        CHECK(run_once(with_script(cut), seed).verdict == RunVerdict::pass);
        CHECK(run_once(with_script(fall), seed).verdict == RunVerdict::pass);
    }
}

TEST_CASE("engine: shape leader isolates the leader of any partition", "[sim]") {
    Scenario const scenario = with_script(
        R"j({"id": "first", "at": "2s", "do": "pause", "target": "leader(orders/0)", "for": "1us",
            "may_miss": true},)j"
        R"j({"id": "cut", "at": "2s", "do": "partition", "topology": "leader", "for": "1s"})j");
    int others = 0;
    constexpr int runs = 24;

    for (std::uint64_t seed = 0; seed < runs; ++seed) {
        RunResult const run = run_once(scenario, seed);
        others += fault_of(run, "first").target != fault_of(run, "cut").target ? 1 : 0;
    }

    CHECK(others > 0);
    CHECK(others < runs);
}

TEST_CASE("engine: a scripted fault waits for a role that no broker has yet", "[sim]") {
    Scenario const scenario = with_script(
        R"j({"id": "fall", "at": "1s", "do": "crash", "target": "leader(orders/0)", "for": "3s",
            "args": {"kind": "process"}},)j"
        R"j({"id": "next", "at": "1001ms", "do": "pause", "target": "leader(orders/0)",
            "for": "300ms"})j");

    for (std::uint64_t const seed : seeds) {
        RunResult const run = run_once(scenario, seed);

        INFO("seed " << seed);
        CHECK(run.verdict == RunVerdict::pass);
        CHECK(fault_of(run, "next").fate == ElementFate::effective);
        CHECK(fault_of(run, "next").target != fault_of(run, "fall").target);
    }
}

TEST_CASE("engine: a voter on its first disk cannot be added once more", "[sim]") {
    Scenario const scenario = with_script(
        R"j({"id": "again", "at": "1s", "do": "add_voter", "target": "n2",
            "args": {"partition": "orders/0"}})j");

    for (std::uint64_t const seed : seeds) {
        RunResult const run = run_once(scenario, seed);

        INFO("seed " << seed);
        CHECK(run.verdict == RunVerdict::void_run);
        CHECK(fault_of(run, "again").fate != ElementFate::effective);
    }
}

TEST_CASE("engine: a wiped broker can be voted in again on its new disk", "[sim]") {
    for (std::string const kind : {"add_voter", "add_learner"}) {
        Scenario const scenario = with_script(
            R"j({"id": "wipe", "at": "1s", "do": "wipe", "target": "follower(orders/0)"},)j"
            R"j({"id": "back", "at": "3s", "do": ")j" +
            kind + R"j(", "target": "same(wipe)", "args": {"partition": "orders/0"}})j");

        for (std::uint64_t const seed : seeds) {
            RunResult const run = run_once(scenario, seed);

            INFO(kind << ", seed " << seed);
            CHECK(run.verdict == RunVerdict::pass);
            CHECK(fault_of(run, "back").fate == ElementFate::effective);
            CHECK(fault_of(run, "back").target == fault_of(run, "wipe").target);
        }
    }
}

TEST_CASE("engine: an unexpected failed start ends the run, which proves nothing", "[sim]") {
    Scenario scenario = with_script(
        R"j({"id": "taken", "at": "1s", "do": "start_conflict", "target": "n1", "for": "1s"})j");
    RunResult const declared = run_once(scenario, 1);
    scenario.faults.script.front().set("declared", 0);

    RunResult const undeclared = run_once(scenario, 1);

    CHECK(declared.verdict == RunVerdict::pass);
    CHECK(fault_of(declared, "taken").fate == ElementFate::effective);
    CHECK(undeclared.verdict == RunVerdict::void_run);
    CHECK(undeclared.void_kinds == std::vector{VoidReason::start_failed});
    CHECK(undeclared.virtual_ns < declared.virtual_ns);
}

TEST_CASE("engine: reads at boot take time if reads have a latency", "[sim]") {
    std::string const fall = R"j({"id": "fall", "at": "1s", "do": "crash", "target": "n1",
        "for": "100ms", "args": {"kind": "process"}},
      {"id": "back", "when": {"event": "node_recovered", "target": "n1", "not_before": "1s"},
        "do": "pause", "target": "n1", "for": "300ms"})j";
    Scenario scenario = with_script(fall);
    Time const soon = fault_of(run_once(scenario, 1), "back").fired_at;
    scenario.cluster.disk_read = Distribution::fixed(50'000'000);

    Time const late = fault_of(run_once(scenario, 1), "back").fired_at;

    CHECK(late > soon + Duration{50'000'000});
}

TEST_CASE("engine: a report says when a fault took effect, and when it fired", "[sim]") {
    Scenario const scenario = with_script(
        R"j({"id": "lies", "at": "1s", "do": "lost_fsync", "target": "n2", "for": "2s",
            "args": {"then_power": true}})j");
    RunOptions options;
    options.full_report = true;

    RunResult const run = run_once(scenario, 1, options);

    const FaultLine& lies = fault_of(run, "lies");
    REQUIRE(lies.fate == ElementFate::effective);
    CHECK(lies.effective_at >= lies.fired_at + Duration{2'000'000'000});
    CHECK(report_text(run).find(", fired at 1.000 s") != std::string::npos);
    CHECK(report_text(run).find("off here: ") != std::string::npos);
}

TEST_CASE("engine: an event can be waited for by its partition", "[sim]") {
    RunResult const run = run_once(with_script(R"j({"id": "del", "at": "2s", "do": "delete_records",
            "args": {"partition": "orders/1"}},
          {"id": "other", "when": {"event": "log_start_applied", "partition": "orders/0"},
            "do": "pause", "target": "n1", "for": "100ms", "may_miss": true},
          {"id": "same", "when": {"event": "log_start_applied", "partition": "orders/1"},
            "do": "pause", "target": "n1", "for": "300ms"})j"),
                                   1);

    CHECK(fault_of(run, "other").fate == ElementFate::not_reached);
    CHECK(fault_of(run, "same").fate == ElementFate::effective);
}

TEST_CASE("engine: an older image has the stated age when the machine restarts", "[sim]") {
    RunResult const run =
        run_once(with_script(R"j({"id": "old", "at": "1500ms", "do": "stale_image",
            "target": "n2", "args": {"age": "500ms"}})j"),
                 1);

    const FaultLine& old = fault_of(run, "old");
    REQUIRE(old.fate == ElementFate::effective);
    CHECK(old.fired_at == Time{} + Duration{3'000'000'000});  // the run phase begins at 2 s
    CHECK(old.effective_at >= old.fired_at + Duration{500'000'000});
}

}  // namespace brokersim
