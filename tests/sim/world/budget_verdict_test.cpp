// Tests of how damage affects a verdict: the brokers must survive one damaged disk of three, one
// more of any kind is refused, and where a scenario allows it the report says so and all other
// checks stay enabled.
#include "sim/findings/run_text.h"
#include "sim/run.h"
#include "tests/support/written_scenario.h"

#include <catch2/catch.hpp>

#include <algorithm>
#include <string>

namespace brokersim {
namespace {

struct Damage {
    const char* what;  // element "more", without id and time
    const char* name;  // of its class, in reports
    bool missable = false;
};

constexpr Damage damages[] = {
    {R"("do": "bit_rot")", "detectable damage of n2 by more"},
    {R"("do": "sector_error")", "detectable damage of n2 by more"},
    {R"("do": "misdirected_write")", "detectable damage of n2 by more"},
    {R"("do": "lost_write", "args": {"lost_at": "middle"})", "detectable damage of n2 by more"},
    {R"("do": "wipe")", "detectable damage of n2 by more"},
    // No quorum is left that could add it again.
    {R"("do": "replace", "may_miss": true)", "detectable damage of n2 by more", true},
    {R"("do": "lost_write", "args": {"lost_at": "tail"})", "detectable damage of n2 by more"},
    {R"("do": "stale_image", "for": "1s")", "silent loss of n2 by more"},
    {R"("do": "lost_fsync", "for": "3s", "args": {"then_power": true})",
     "silent loss of n2 by syncs that lied"},
};

/// With this seed it hits all copies of the hard state, which is permanent.
constexpr const char* one = R"({"id": "one", "at": "1s", "do": "bit_rot", "target": "n1",
                                "args": {"damage_at": "hard_state"}},)";
constexpr std::uint64_t lasting_seed = 2;

Scenario struck(const std::string& before, const Damage& damage, const std::string& limits) {
    return test::written_scenario(
        "struck",
        R"({"format": 1, "name": "struck", "why": "A test.", "extends": "base-three-brokers.json",
        "cluster": {"topics": [{"name": "orders", "partitions": 1, "replication_factor": 3}]},
        "workload": {"messages": 400, "rate": "100/s"}, "run": {"virtual_time": "8s"},
        "faults": {"script": [)" +
            before + R"({"id": "more", "at": "2s", "target": "n2", )" + damage.what +
            R"(}], "limits": {)" + limits + "}}}");
}

}  // namespace

TEST_CASE("budget: one damaged disk of three changes no verdict", "[budget]") {
    auto const damage = GENERATE(from_range(std::begin(damages), std::end(damages)));
    INFO(damage.what);

    RunResult const run = run_once(struck("", damage, ""), 1);

    CHECK(run.verdict == RunVerdict::pass);
    CHECK(run.excesses.empty());
    CHECK(run.excuses.empty());
}

TEST_CASE("budget: damage beyond what a correct broker survives is refused, and the run is void",
          "[budget]") {
    auto const damage = GENERATE(from_range(std::begin(damages), std::end(damages)));
    INFO(damage.what);

    RunResult const run = run_once(struck(one, damage, ""), lasting_seed);

    CHECK(run.verdict == (damage.missable ? RunVerdict::pass : RunVerdict::void_run));
    CHECK(run.faults.back().fate != ElementFate::effective);
    CHECK(run.excesses.empty());
    CHECK(run.judgement.count(reports::Code::lost_excused) == 0);
}

TEST_CASE("budget: allowed excess damage is in every report, and excuses nothing else",
          "[budget]") {
    auto const damage = GENERATE(from_range(std::begin(damages), std::end(damages)));
    INFO(damage.what);
    std::string history;
    RunOptions options;
    options.history_json = &history;

    RunResult const run =
        run_once(struck(one, damage, R"("budget": "beyond")"), lasting_seed, options);

    CHECK(run.verdict == RunVerdict::pass);
    CHECK(run.violations.empty());
    REQUIRE(run.excesses.size() == 1);
    CHECK(run.excesses.front().text.starts_with(damage.name));
    CHECK(report_text(run).find(std::string{"BUDGET_EXCEEDED at "}) != std::string::npos);
    CHECK(seed_line(run, 0).find(R"("budget_exceeded":[")" + std::string{damage.name}) !=
          std::string::npos);
    CHECK(history.find(R"("reason":")" + std::string{damage.name}) != std::string::npos);
}

TEST_CASE("budget: a second disk may never lose its votes", "[budget]") {
    Damage const forgets{R"("do": "wipe", "args": {"keeps_identity": true})", ""};
    std::string const first =
        R"({"id": "one", "at": "1s", "do": "wipe", "target": "n1",
            "args": {"keeps_identity": true}},)";

    RunResult const run =
        run_once(struck(first, forgets, R"("unsafe_wipe": true, "budget": "beyond")"), 1);

    CHECK(run.verdict == RunVerdict::void_run);
    CHECK(std::count(run.void_kinds.begin(), run.void_kinds.end(), VoidReason::fault_refused) == 1);
    CHECK(run.excesses.empty());
}

TEST_CASE("budget: a lack of progress is excused by the damage that caused it", "[budget]") {
    Damage const rot{R"("do": "bit_rot")", ""};

    RunResult const run = run_once(struck(one, rot, R"("budget": "beyond")"), lasting_seed);

    REQUIRE(run.excuses.size() == 1);
    CHECK(run.excuses.front().find("n1: one") != std::string::npos);
    CHECK(run.excuses.front().find("n2: more") != std::string::npos);
}

}  // namespace brokersim
