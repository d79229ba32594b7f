// Tests of whole runs: one seed, one hash; and a run that proved nothing is reported as void.
#include "sim/run.h"

#include "reports/history/history_json.h"
#include "reports/judge.h"
#include "sim/run/verdict.h"
#include "tests/support/library_scenario.h"
#include "tests/support/written_scenario.h"

#include <catch2/catch.hpp>

#include <algorithm>
#include <sstream>
#include <string>

namespace brokersim {
namespace {

/// A scenario that extends base-one-broker by `more`.
Scenario small_scenario(std::string const& more) {
    std::string const text =
        R"({"format": 1, "name": "small", "why": "A test.", "extends": "base-one-broker.json")" +
        more + "}";
    return test::written_scenario("small", text);
}

class CountingSink final : public TraceSink {
public:
    void line(std::uint64_t, broker::Time, std::string_view text) override {
        ++lines;
        bytes += text.size();
    }
    std::uint64_t lines = 0;
    std::uint64_t bytes = 0;
};

bool any_contains(std::vector<std::string> const& texts, std::string const& part) {
    return std::any_of(texts.begin(), texts.end(), [&](std::string const& text) {
        return text.find(part) != std::string::npos;
    });
}

constexpr const char* scenarios[] = {"base/base-three-brokers.json",
                                     "legality/t07-power-loss-of-the-leader.json",
                                     "incident/chaos-3-leader-kill.json"};

}  // namespace

TEST_CASE("run: a planted bug that the linked broker lacks makes the run void", "[sim]") {
    Scenario scenario = small_scenario("");
    scenario.plant = "vote-ignores-the-log";

    RunResult const result = run_once(scenario, 1);

    CHECK(result.verdict == RunVerdict::void_run);
    CHECK(any_contains(result.void_reasons, "cannot plant"));
}

TEST_CASE("run: the log says when a datagram is lost because its broker is down", "[sim]") {
    struct LostDatagrams final : TraceSink {
        void line(std::uint64_t, broker::Time, std::string_view text) override {
            count += text.contains("; lost: n") && text.ends_with(" is down") ? 1U : 0U;
        }
        std::uint64_t count = 0;
    } lost;
    RunOptions options;
    options.sink = &lost;

    (void)run_once(test::library_scenario("bench/standard.json"), 7, options);

    CHECK(lost.count > 0);
}

TEST_CASE("run: a producer with acks=0 follows a transfer of the leadership", "[sim]") {
    Scenario const scenario = small_scenario(R"json(,
        "cluster": {"brokers": 3, "topics": [{"name": "orders"}]},
        "workload": {"messages": 300, "rate": "100/s", "acks": "0", "idempotent": false},
        "faults": {"script": [
            {"id": "move", "at": "1s", "do": "transfer_leader", "target": "follower(orders/0)"}]}
    )json");

    CHECK(run_once(scenario, 1).judgement.count(reports::Code::recovered) >= 290);
}

TEST_CASE("run: the same seed gives the same hash, twice in one process", "[sim]") {
    for (const char* path : scenarios) {
        Scenario const scenario = test::library_scenario(path);

        RunResult const first = run_once(scenario, 7);
        RunResult const second = run_once(scenario, 7);

        INFO(path);
        CHECK(first.verdict == RunVerdict::pass);
        CHECK(first.trace_hash == second.trace_hash);
        CHECK(first.checkpoints == second.checkpoints);
        CHECK(first.events == second.events);
        CHECK(first.checks.sum() > 0);
    }
}

TEST_CASE("run: other seeds give other runs", "[sim]") {
    Scenario const scenario = test::library_scenario(scenarios[0]);
    std::vector<std::uint64_t> hashes;

    for (std::uint64_t seed = 1; seed <= 5; ++seed) {
        hashes.push_back(run_once(scenario, seed).trace_hash);
    }

    std::sort(hashes.begin(), hashes.end());
    CHECK(std::adjacent_find(hashes.begin(), hashes.end()) == hashes.end());
}

TEST_CASE("run: it keeps only the first states if their number is limited", "[sim]") {
    Scenario const scenario = test::library_scenario(scenarios[0]);
    RunOptions options;
    options.keep_states = true;
    RunResult whole = run_once(scenario, 7, options);
    REQUIRE(whole.states.size() == whole.events + 1);

    options.states_max = 100;
    whole.states.resize(100);

    CHECK(run_once(scenario, 7, options).states == whole.states);
}

TEST_CASE("run: a branch keeps the events before it and changes later ones", "[sim]") {
    Scenario const scenario = test::library_scenario(scenarios[0]);
    RunOptions options;
    options.keep_states = true;
    RunResult const whole = run_once(scenario, 7, options);
    options.branch = Branch{1000, 1};
    RunResult const other = run_once(scenario, 7, options);

    REQUIRE(whole.states.size() > 2000);
    REQUIRE(other.states.size() > 2000);
    CHECK(std::equal(whole.states.begin(), whole.states.begin() + 1000, other.states.begin()));
    CHECK(whole.states[1999] != other.states[1999]);
    CHECK(run_once(scenario, 7, options).trace_hash == other.trace_hash);
}

TEST_CASE("run: a drawn plan written as a script gives the same run", "[sim]") {
    Scenario const scenario = test::library_scenario("swarm/quick-swarm.json");
    for (std::uint64_t seed = 1; seed <= 30; ++seed) {
        RunResult const drawn = run_once(scenario, seed);
        std::vector<Element> script = drawn.plan;
        for (Element& element : script) {
            element.scripted = true;
            element.may_miss = true;
        }
        RunOptions options;
        options.plan = &script;

        RunResult const scripted = run_once(scenario, seed, options);

        INFO("seed " << seed);
        CHECK(scripted.trace_hash == drawn.trace_hash);
    }
}

TEST_CASE("I-02: an ack needs an append, a retry of an earlier batch does not", "[sim]") {
    using broker::Probe;
    broker::Probes probes;
    probes.reached(Probe::ack_sent, 2);
    CHECK(acked_without_append(probes));

    probes.reached(Probe::duplicate_answered, 1);
    CHECK(acked_without_append(probes));
    probes.reached(Probe::duplicate_answered, 1);
    CHECK_FALSE(acked_without_append(probes));

    probes.reached(Probe::ack_sent, 1);
    probes.reached(Probe::wal_append_done, 1);
    CHECK_FALSE(acked_without_append(probes));
}

TEST_CASE("run: a log sink, the judge and the full report change nothing", "[sim]") {
    Scenario const scenario = test::library_scenario(scenarios[1]);
    CountingSink sink;
    std::string history;
    RunOptions loud;
    loud.sink = &sink;
    loud.full_report = true;
    loud.history_json = &history;
    RunOptions quiet;
    quiet.judge = false;

    RunResult const plain = run_once(scenario, 3);
    RunResult const watched = run_once(scenario, 3, loud);
    RunResult const unjudged = run_once(scenario, 3, quiet);

    CHECK(sink.lines > 100);
    CHECK_FALSE(history.empty());
    CHECK(watched.trace_hash == plain.trace_hash);
    CHECK(unjudged.trace_hash == plain.trace_hash);
}

TEST_CASE("run: the file of its history gets the same judgement", "[sim]") {
    Scenario const scenario = test::library_scenario("swarm/quick-swarm.json");
    std::uint64_t with_largest_offsets = 0;
    for (std::uint64_t seed = 1; seed <= 40; ++seed) {
        INFO(seed);
        std::string text;
        RunOptions options;
        options.history_json = &text;
        RunResult const run = run_once(scenario, seed, options);

        std::istringstream file{text};
        auto const history = reports::read_history(file, "history");
        INFO((history ? "" : history.error().text));
        REQUIRE(history.has_value());
        auto const judgement = reports::judge(*history);
        REQUIRE(judgement.has_value());
        CHECK(reports::to_json(*judgement) == reports::to_json(run.judgement));
        with_largest_offsets += text.find(R"("offset":9223372036)") == std::string::npos ? 0U : 1U;
    }
    CHECK(with_largest_offsets > 0);
}

TEST_CASE("run: every check and every stage is counted", "[sim]") {
    Scenario const scenario = test::library_scenario("legality/t07-power-loss-of-the-leader.json");
    RunOptions unwatched;
    unwatched.checks.invariants = false;

    reports::CheckCounts const counts = run_once(scenario, 3).check_counts();
    reports::CheckCounts const judged = run_once(scenario, 3, unwatched).check_counts();

    auto const times = [](reports::CheckCounts const& of, std::string const& id) {
        auto const at = std::find_if(of.begin(), of.end(),
                                     [&](reports::CheckCount const& one) { return one.id == id; });
        return at == of.end() ? std::int64_t{-1} : static_cast<std::int64_t>(at->times);
    };
    for (const char* id :
         {"R7", "R16", "R17", "R24", "B1", "L3", "LOST_ACKED", "OFFSET_GAP", "HW_AHEAD",
          "ACK_BEFORE_DURABLE", "REPLICA_DIVERGENCE", "P1", "P9", "P10", "P12"}) {
        INFO(id);
        CHECK(times(counts, id) > 0);
    }
    CHECK(times(counts, "ABORTED_READ") == 0);
    CHECK(times(judged, "R7") == -1);
    CHECK(times(judged, "LOST_ACKED") > 0);
}

TEST_CASE("run: a run without faults that reaches its probes passes", "[sim]") {
    Scenario const scenario = small_scenario(R"(, "expect": {"reaches": ["ack_all_sent"]})");

    RunResult const result = run_once(scenario, 1);

    CHECK(result.verdict == RunVerdict::pass);
    CHECK(result.void_reasons.empty());
    CHECK(result.judged);
}

TEST_CASE("run: a cluster that has no time to settle is stuck, and accused of nothing else",
          "[sim]") {
    Scenario const scenario = test::written_scenario("hurried", R"({"format": 1,
        "name": "hurried", "why": "Its brokers answer producers while the drain reads.",
        "cluster": {"brokers": 3, "topics": [{"name": "orders", "partitions": 1}]},
        "workload": {"messages": 20, "rate": "20/s"},
        "faults": {"script": [{"id": "power", "at": "500ms", "do": "crash", "target": "all",
                               "args": {"kind": "power"}}]},
        "run": {"virtual_time": "2s", "settle": "100ms"},
        "expect": {"holds": ["safety", "liveness"]}})");
    std::size_t stuck = 0;
    for (std::uint64_t seed = 0; seed < 100; ++seed) {
        RunResult const result = run_once(scenario, seed);
        INFO("seed " << seed);
        CHECK(result.judgement.anomalies.empty());
        stuck += result.stuck ? 1U : 0U;
    }
    CHECK(stuck > 50);
}

TEST_CASE("run: a producer that gets no answer in time sends ever less often", "[sim]") {
    // Every sync takes longer than the producer waits, so each attempt stores another copy.
    Scenario const scenario = small_scenario(R"(,
        "cluster": {"disk": {"sync": "300ms"}},
        "workload": {"idempotent": false, "messages": 1, "request_timeout": "200ms",
                     "retry_backoff": "10ms", "delivery_timeout": "20s"},
        "tuning": {"raft.election_timeout": "1s"})");

    RunResult const result = run_once(scenario, 1);

    // Waits of 10, 20, 40, .. 640 ms and then of a second, each after 200 ms without an answer.
    CHECK(result.verdict == RunVerdict::pass);
    CHECK(result.judgement.sums.attempts >= 20);
    CHECK(result.judgement.sums.attempts <= 25);
}

TEST_CASE("run: a required probe that was never reached makes it void", "[sim]") {
    Scenario const scenario = small_scenario(R"(, "expect": {"reaches": ["log_truncated"]})");

    RunResult const result = run_once(scenario, 1);

    CHECK(result.verdict == RunVerdict::void_run);
    CHECK(any_contains(result.void_reasons, "log_truncated"));
}

TEST_CASE("run: a scripted fault without effect makes it void", "[sim]") {
    Scenario const scenario = small_scenario(R"(, "faults": {"script": [
        {"id": "again", "at": "1s", "do": "restart", "target": "n1"},
        {"id": "kill", "at": "3s", "do": "crash", "target": "n1", "for": "1s"}]})");

    RunResult const result = run_once(scenario, 1);

    CHECK(result.verdict == RunVerdict::void_run);
    CHECK(any_contains(result.void_reasons, "again"));
}

TEST_CASE("run: a link fault with a target names the affected links", "[sim]") {
    ParseOutcome const outcome = parse_scenario_text(
        std::string{BROKERSIM_LIBRARY_DIR} + "/base/small.json",
        R"x({"format": 1, "name": "small", "why": "A test.", "extends": "base-three-brokers.json",
            "run": {"virtual_time": "8s"},
            "faults": {"script": [{"id": "lossy", "at": {"uniform": ["100ms", "300ms"]},
                "do": "drop", "target": "follower(orders/0)", "for": "1s"}]}})x");
    REQUIRE(outcome.scenario.has_value());

    RunResult const result = run_once(*outcome.scenario, 3);

    CHECK(result.verdict == RunVerdict::pass);
    REQUIRE(result.faults.size() == 1);
    CHECK(result.faults[0].fate == ElementFate::effective);
    CHECK(result.faults[0].target.size() == 2);  // one broker
}

TEST_CASE("run: a run that does not settle in time is a finding", "[sim]") {
    ParseOutcome const outcome = parse_scenario_text(
        std::string{BROKERSIM_LIBRARY_DIR} + "/base/small.json",
        R"({"format": 1, "name": "small", "why": "A test.", "extends": "base-three-brokers.json",
            "run": {"virtual_time": "5s", "settle": "1ms"}})");
    REQUIRE(outcome.scenario.has_value());

    RunResult const result = run_once(*outcome.scenario, 1);

    // The followers have yet to hear of the last commit.
    CHECK(result.verdict == RunVerdict::fail);
    CHECK(result.violated == std::vector<std::string>{"L3"});
}

TEST_CASE("run: a bridge and a ring of majorities leave a reachable quorum", "[sim]") {
    for (std::string const shape : {"bridge", "majorities_ring"}) {
        ParseOutcome const outcome = parse_scenario_text(
            std::string{BROKERSIM_LIBRARY_DIR} + "/base/small.json",
            R"({"format": 1, "name": "small", "why": "A test.", "extends": "base-five-brokers.json",
                "run": {"virtual_time": "8s"},
                "faults": {"script": [{"id": "cut", "at": "1s", "do": "partition", "topology": ")" +
                shape + R"(", "for": "3s"}]}})");
        REQUIRE(outcome.scenario.has_value());

        RunResult const result = run_once(*outcome.scenario, 1);

        INFO(shape);
        CHECK(result.verdict == RunVerdict::pass);
        CHECK(result.faults[0].fate == ElementFate::effective);
    }
}

TEST_CASE("run: a rolling restart that ends early names only the brokers it reached", "[sim]") {
    ParseOutcome const outcome = parse_scenario_text(
        std::string{BROKERSIM_LIBRARY_DIR} + "/base/small.json",
        R"({"format": 1, "name": "small", "why": "A test.", "extends": "base-three-brokers.json",
            "run": {"virtual_time": "4s"},
            "faults": {"script": [{"id": "roll", "at": "1s", "do": "rolling_restart",
                "target": "all", "args": {"by": "2s"}}]}})");
    REQUIRE(outcome.scenario.has_value());

    RunResult const result = run_once(*outcome.scenario, 1);

    REQUIRE(result.faults.size() == 1);
    CHECK(result.faults[0].target == "n1,n2");
}

TEST_CASE("run: a scripted fault with an effect is reported as effective", "[sim]") {
    Scenario const scenario = small_scenario(R"(, "faults": {"script": [
        {"id": "kill", "at": "500ms", "do": "crash", "target": "n1", "for": "1s",
         "args": {"kind": "process"}}]})");

    RunResult const result = run_once(scenario, 1);

    CHECK(result.verdict == RunVerdict::pass);
    REQUIRE(result.faults.size() == 1);
    CHECK(result.faults[0].fate == ElementFate::effective);
    CHECK(result.lives.size() == 2);
    CHECK(result.lives.back().incarnation == 2);
}

TEST_CASE("run: the rules check every entry of a long log at each start", "[sim]") {
    auto const entry_checks = [](const char* faults) {
        Scenario const scenario = test::written_scenario("long-log", std::string{R"({
            "format": 1, "name": "long-log", "why": "A late restart.",
            "cluster": {"brokers": 1, "topics": [{"name": "t", "partitions": 1,
                        "replication_factor": 1, "min_insync_replicas": 1}]},
            "workload": {"messages": 10000, "rate": "2000/s", "batch_records": 1, "consumers": 0},
            "tuning": {"broker.hot_buffer_bytes": "64KiB"}, "run": {"virtual_time": "40s"},
            "expect": {"holds": ["safety", "liveness"]}, "faults": {)"} + faults +
                                                                         "}}");
        RunResult const run = run_once(scenario, 1, {});
        CHECK(run.verdict == RunVerdict::pass);
        return run.checks.of(Rule::r3);
    };
    // With one broker, only a start shows an entry for the second time. A run with a crash ends
    // with another start.
    CHECK(entry_checks("") == 0);
    CHECK(entry_checks(R"("script": [{"id": "late", "at": "35s", "do": "crash", "target": "one",
                                      "for": "1s"}])") >= 2 * 10000);
}

}  // namespace brokersim
