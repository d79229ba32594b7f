// Tests that the words of the scenario language take effect in a run.
#include "scenarios/parser.h"
#include "sim/run.h"
#include "tests/support/written_scenario.h"

#include <catch2/catch.hpp>

#include <algorithm>
#include <set>
#include <string>

namespace brokersim {
namespace {

/// A scenario that extends the file `base` of the library's base/ by `more`.
Scenario scenario_with(std::string const& base, std::string const& more) {
    std::string const text = R"({"format": 1, "name": "small", "why": "A test.", "extends": ")" +
                             base + "\"" + more + "}";
    return test::written_scenario("small", text);
}

/// In how many of the first seeds the judge found a copy that was legal.
int seeds_with_legal_copies(Scenario const& scenario, std::uint64_t seeds) {
    int count = 0;
    for (std::uint64_t seed = 0; seed < seeds; ++seed) {
        RunResult const result = run_once(scenario, seed);
        INFO("seed " << seed);
        CHECK(result.verdict == RunVerdict::pass);
        count += static_cast<int>(std::count(result.notes_hit.begin(), result.notes_hit.end(),
                                             "judge.duplicate_allowed"));
    }
    return count;
}

/// A fault with the id "it" that uses a word as trigger or target, and the elements that make it
/// occur.
struct Word {
    const char* name;
    const char* it;
    const char* before = "";  // elements, each with a comma behind it
    const char* more = "";    // other keys of the file, each with a comma before it
    int brokers = 3;
};

Scenario scenario_of(const Word& word) {
    std::string const brokers = std::to_string(word.brokers);
    return scenario_with(
        "base-three-brokers.json",
        R"(, "run": {"virtual_time": "8s"}, "cluster": {"brokers": )" + brokers +
            R"(, "topics": [{"name": "orders", "partitions": 1, "replication_factor": 3}]})" +
            word.more + R"(, "faults": {"script": [)" + word.before + R"({"id": "it", )" + word.it +
            "}]}");
}

/// The outcome of the fault "it" in a run.
const FaultLine& line_of_it(const RunResult& run) {
    auto const it = std::find_if(run.faults.begin(), run.faults.end(),
                                 [](const FaultLine& line) { return line.id == "it"; });
    REQUIRE(it != run.faults.end());
    return *it;
}

constexpr const char* fall = R"j({"id": "fall", "at": "1s", "do": "crash", "target": "n1",
    "for": "500ms", "args": {"kind": "process"}},)j";
constexpr const char* reset = R"j({"id": "reset", "at": "1s", "do": "reset", "target": "clients",
    "args": {"point": "after"}, "may_miss": true},)j";
constexpr const char* no_quorum = R"j({"id": "cut", "at": "1s", "do": "partition", "for": "3s",
    "topology": [["n1"], ["n2"], ["n3"]]},)j";

constexpr Word words[] = {
    {"wal_sync_failed",
     R"j("when": {"event": "wal_sync_failed"}, "do": "reset", "target": "clients")j",
     R"j({"id": "bad", "at": "1s", "do": "sync_error", "target": "leader(orders/0)",
        "for": "1s"},)j"},
    {"first_reply_after_restart",
     R"j("when": {"event": "first_reply_after_restart"}, "do": "pause",
        "target": "all", "for": "300ms")j",
     R"j({"id": "night", "at": "1s", "do": "all_down", "for": "500ms",
         "args": {"kind": "process"}},)j"},
    {"node_recovered",
     R"j("when": {"event": "node_recovered", "target": "n1", "not_before": "1s"}, "do": "pause",
        "target": "n1", "for": "300ms")j",
     fall},
    {"response_lost",
     R"j("when": {"event": "response_lost"}, "do": "pause", "target": "leader(orders/0)",
        "for": "300ms")j",
     R"j({"id": "deaf", "at": "1s", "do": "client_partition", "target": "leader(orders/0)",
         "for": "500ms"},)j",
     R"j(, "workload": {"rate": "2000/s", "messages": 5000})j"},
    {"producer_retry",
     R"j("when": {"event": "producer_retry"}, "do": "pause", "target": "leader(orders/0)",
        "for": "300ms")j",
     reset, R"j(, "workload": {"rate": "2000/s", "messages": 5000})j"},
    {"produce_error",
     R"j("when": {"event": "produce_error"}, "do": "pause", "target": "n2", "for": "300ms")j",
     no_quorum},
    {"fetch_error",
     R"j("when": {"event": "fetch_error"}, "do": "pause", "target": "n2", "for": "300ms")j",
     no_quorum},
    {"commit_error",
     R"j("when": {"event": "commit_error"}, "do": "pause", "target": "n2", "for": "300ms")j",
     no_quorum, R"j(, "workload": {"group": "billing", "commit_every": "50ms"})j"},
    {"producer_expired",
     R"j("when": {"event": "producer_expired"}, "do": "pause", "target": "n2", "for": "300ms")j",
     no_quorum, R"j(, "workload": {"delivery_timeout": "1s"})j"},
    {"step_done",
     R"j("when": {"event": "step_done", "id": "second"}, "do": "pause", "target": "n2",
        "for": "300ms")j",
     "",
     R"j(, "workload": {"steps": [{"id": "first", "at": "100ms", "messages": 20},
        {"id": "second", "when": {"event": "step_done", "id": "first", "after": "500ms"},
         "messages": 20}]})j"},
    {"minority_third",
     R"j("at": "2s", "do": "pause", "target": "minority_third", "for": "300ms")j"},
    {"candidate",
     R"j("when": {"event": "election_started", "not_before": "1s"}, "do": "pause",
        "target": "candidate(orders/0)", "for": "300ms")j",
     R"j({"id": "stop", "at": "1s", "do": "pause", "target": "leader(orders/0)", "for": "2s"},)j"},
    {"learner", R"j("at": "2s", "do": "pause", "target": "learner(orders/0)", "for": "300ms")j",
     R"j({"id": "join", "at": "1s", "do": "add_learner", "target": "n4",
         "args": {"partition": "orders/0"}},)j",
     "", 4},
    {"lagging", R"j("at": "2s", "do": "pause", "target": "lagging(orders/0)", "for": "300ms")j"},
    {"tiebreaker",
     R"j("at": "2s", "do": "pause", "target": "tiebreaker(orders/0)", "for": "300ms")j"},
    {"former_leader",
     R"j("when": {"event": "leader_elected", "not_before": "2s"}, "do": "pause",
        "target": "former_leader(orders/0)", "for": "300ms")j",
     R"j({"id": "move", "at": "2s", "do": "transfer_leader", "target": "one",
         "args": {"partition": "orders/0"}},)j"},
    {"topology minority_third",
     R"j("at": "2s", "do": "partition", "topology": "minority_third", "for": "300ms")j"},
    {"unsent_ack",
     R"j("arm": {"on": "unsent_ack"}, "do": "pause", "target": "leader(orders/0)",
        "for": "300ms")j"},
    {"replication",
     R"j("arm": {"on": "replication"}, "do": "pause", "target": "leader(orders/0)",
        "for": "300ms")j"},
    {"snapshot",
     R"j("arm": {"on": "snapshot"}, "do": "pause", "target": "leader(orders/0)", "for": "300ms")j",
     R"j({"id": "away", "at": "1s", "do": "crash", "target": "follower(orders/0)", "for": "2s"},)j",
     R"j(, "tuning": {"wal.segment_bytes": "4KiB", "raft.snapshot_threshold": 10,
        "raft.trailing": 0, "partition.retention_bytes": "4KiB"})j"},
    {"crash shape",
     R"j("at": "1s", "arm": {"on": "sync"}, "do": "crash", "target": "n1", "for": "500ms",
        "args": {"kind": "power", "shape": "all_but_one"})j"},
    {"replace just before the faults end", R"j("at": "7990ms", "do": "replace", "target": "n1")j"},
    {"reset with acks=0", R"j("at": "1s", "do": "reset", "target": "client(p1)")j", "",
     R"(, "workload": {"acks": "0", "idempotent": false})"},
    {"half_open with acks=0", R"j("at": "1s", "do": "half_open", "target": "client(p1)")j", "",
     R"(, "workload": {"acks": "0", "idempotent": false})"},
    {"reset mid_frame",
     R"j("at": "1s", "do": "reset", "target": "clients", "args": {"point": "mid_frame"})j"},
    {"only votes", R"j("at": "1s", "do": "drop", "for": "2s", "only": ["votes"])j",
     R"j({"id": "fall", "at": "1s", "do": "crash", "target": "leader(orders/0)", "for": "4s"},)j"},
    {"only appends",
     R"j("at": "1s", "do": "drop", "for": "2s", "only": ["appends", "append_replies"],
        "args": {"probability": 0.3})j"},
    {"only heartbeats", R"j("at": "1s", "do": "partition", "topology": "leader", "for": "2s",
        "only": ["heartbeats"])j"},
    {"only produce", R"j("at": "1s", "do": "delay", "for": "2s", "only": ["produce"],
        "args": {"by": "20ms"})j"},
    {"shutdown",
     R"j("arm": {"on": "shutdown"}, "do": "crash", "target": "n1", "for": "500ms",
        "args": {"kind": "process"})j",
     R"j({"id": "stop", "at": "1s", "do": "shutdown", "target": "n1", "for": "500ms"},)j"},
};

}  // namespace

TEST_CASE("words: faults find events, roles and work in flight", "[sim]") {
    for (const Word& word : words) {
        Scenario const scenario = scenario_of(word);
        for (std::uint64_t const seed : {1U, 2U, 3U}) {
            RunResult const run = run_once(scenario, seed);

            INFO(word.name << ", seed " << seed << ": struck " << line_of_it(run).target);
            CHECK(run.verdict == RunVerdict::pass);
            CHECK(line_of_it(run).fate == ElementFate::effective);
        }
    }
}

TEST_CASE("words: source is the broker on which the event happened", "[sim]") {
    for (std::string const broker : {"n1", "n2", "n3"}) {
        std::string const restart = R"({"id": "fall", "at": "1s", "do": "crash", "target": ")" +
                                    broker + R"(", "for": "500ms"},)";
        Word const word{"source",
                        R"("when": {"event": "recovery_done", "after": "1s"}, "do": "pause",
                           "target": "source", "for": "300ms")",
                        restart.c_str()};

        RunResult const run = run_once(scenario_of(word), 1);

        CHECK(line_of_it(run).fate == ElementFate::effective);
        CHECK(line_of_it(run).target == broker);
    }
}

TEST_CASE("words: followers and voters are the members after a change", "[sim]") {
    std::string const change = R"j(
        {"id": "in", "at": "1s", "do": "add_voter", "target": "n4",
         "args": {"partition": "orders/0"}},
        {"id": "out", "at": "2s", "do": "remove_voter", "target": "n2",
         "args": {"partition": "orders/0"}},
        {"id": "learn", "at": "3s", "do": "add_learner", "target": "n5",
         "args": {"partition": "orders/0"}},)j";
    auto const struck = [](const std::string& before, const std::string& it, std::uint64_t seed) {
        Word const word{"role", it.c_str(), before.c_str(), "", 5};
        return line_of_it(run_once(scenario_of(word), seed)).target;
    };
    auto const pause = [](const std::string& role) {
        return R"("at": "5s", "do": "pause", "for": "100ms", "target": ")" + role + "(orders/0)\"";
    };

    CHECK(struck(change, pause("voters"), 1) == "n1,n3,n4");
    std::set<std::string> followers;
    for (std::uint64_t seed = 1; seed <= 8; ++seed) {
        followers.insert(struck(change, pause("follower"), seed));
    }
    followers.erase("n1");  // it usually leads
    CHECK(followers == std::set<std::string>{"n3", "n4"});
    std::string const night = R"({"id": "night", "at": "4s", "do": "all_down", "for": "3s"},)";
    std::string const restart = R"j("at": "5s", "do": "restart", "target": "voters(orders/0)")j";
    CHECK(struck(change + night, restart, 1) == "n1,n3,n4");
}

TEST_CASE("words: a fault of no broker is no source", "[sim]") {
    Word const word{"source", R"("when": {"event": "fault_started", "id": "reset"}, "do": "crash",
                                 "target": "source", "for": "300ms", "may_miss": true)",
                    reset};

    CHECK(line_of_it(run_once(scenario_of(word), 1)).fate == ElementFate::no_target);
}

TEST_CASE("words: an event after not_after triggers nothing", "[sim]") {
    for (auto const& [latest, fate] : {std::pair{"1400ms", ElementFate::not_reached},
                                       std::pair{"1600ms", ElementFate::effective}}) {
        std::string const it =
            R"("when": {"event": "node_up", "not_after": ")" + std::string{latest} +
            R"("}, "do": "crash", "target": "n2", "for": "1s", "may_miss": true)";

        RunResult const run = run_once(scenario_of(Word{"not_after", it.c_str(), fall}), 1);

        CHECK(line_of_it(run).fate == fate);
    }
}

TEST_CASE("words: a step of the workload counts only events within its times", "[sim]") {
    auto const acknowledged = [](std::string const& times) {  // n1 restarts at 1.5 s
        std::string const more =
            R"(, "workload": {"messages": null, "steps": [
               {"id": "first", "at": "0s", "messages": 5},
               {"id": "burst", "messages": 10, "when": {"event": "node_up", )" +
            times + "}}]}";
        Word const word{"step", R"("at": "3s", "do": "crash", "target": "n2")", fall, more.c_str()};
        return run_once(scenario_of(word), 1).judgement.sums.acked - 1;  // the settle phase's
    };

    CHECK(acknowledged(R"("not_before": "1s", "not_after": "2s")") == 15);
    CHECK(acknowledged(R"("not_before": "2s")") == 5);
    CHECK(acknowledged(R"("not_after": "1s")") == 5);
}

TEST_CASE("words: naive_bump stores batches of unknown outcome again, default does not", "[sim]") {
    std::string const lost_responses = R"(, "faults": {"random": {"reset": {
        "every": "300ms", "target": "clients", "args": {"point": "after"}}}})";
    std::string const naive = R"(, "workload": {"flavour": "naive_bump"})" + lost_responses;

    CHECK(seeds_with_legal_copies(scenario_with("base-three-brokers.json", naive), 10) > 5);
    CHECK(seeds_with_legal_copies(scenario_with("base-three-brokers.json", lost_responses), 10) ==
          0);
}

TEST_CASE("words: retention by time uses the timestamps of producers", "[sim]") {
    struct Row {
        const char* timestamps;
        bool is_old;
        bool is_old_later;  // to brokers whose clocks are ten minutes ahead
    };
    for (Row const row :
         {Row{"now", false, true}, Row{"seconds", false, true}, Row{"microseconds", false, false},
          Row{"ahead", false, false}, Row{"past", true, true}, Row{"skewed", false, true},
          Row{"days_ahead", false, false}, Row{"log_append", false, true}}) {
        for (bool const later : {false, true}) {
            std::string const offset = later ? "10m" : "0s";
            Scenario const scenario = scenario_with(
                "base-three-brokers.json",
                R"(, "run": {"virtual_time": "5s"}, "tuning": {"partition.retention_time": "1m"},
                    "cluster": {"clocks": {"offset": ")" +
                    offset + R"("}}, "workload": {"timestamps": ")" + row.timestamps + "\"}");

            RunResult const run = run_once(scenario, 1);

            INFO(row.timestamps << ", brokers " << offset << " ahead");
            CHECK(run.verdict == RunVerdict::pass);
            CHECK((run.probe(broker::Probe::retention_moved) > 0) ==
                  (later ? row.is_old_later : row.is_old));
        }
    }
}

TEST_CASE("words: only leaves all other messages alone", "[sim]") {
    Word const snapshots{"only snapshots",
                         R"j("at": "1s", "do": "drop", "for": "4s", "only": ["snapshot_chunks"])j"};

    RunResult const run = run_once(scenario_of(snapshots), 1);  // there are none of them

    CHECK(run.verdict == RunVerdict::void_run);
    CHECK(line_of_it(run).fate == ElementFate::fired);
}

TEST_CASE("words: a full queue loses messages until the faults end", "[sim]") {
    std::string const busy = R"(, "workload": {"rate": "2000/s", "messages": 3000})";
    auto const run_with = [&](const std::string& capacity) {
        Scenario const scenario = scenario_with(
            "base-three-brokers.json",
            busy + R"(, "cluster": {"network": {"queue_capacity": )" + capacity + "}}");
        return run_once(scenario, 1);
    };

    RunResult const unlimited = run_with("0");
    RunResult const wide = run_with("1000");
    RunResult const narrow = run_with("2");

    CHECK(narrow.verdict == RunVerdict::pass);
    CHECK(wide.events == unlimited.events);  // it never was that full
    CHECK(narrow.events != unlimited.events);
}

TEST_CASE("words: clients look up offsets within the batches of every codec", "[sim]") {
    for (std::string const codec : {"none", "gzip", "snappy", "lz4", "zstd"}) {
        Scenario const scenario =
            scenario_with("base-three-brokers.json",
                          R"(, "run": {"virtual_time": "4s"}, "workload": {"lookup_every": "50ms",
                "batch_records": 16, "linger": "50ms", "record_age": {"uniform": ["0s", "90ms"]},
                "compression": ")" +
                              codec + "\"}");

        RunResult const run = run_once(scenario, 1);

        INFO(codec);
        CHECK(run.verdict == RunVerdict::pass);
        CHECK((run.probe(broker::Probe::time_in_compressed) > 0) == (codec != "none"));
    }
}

TEST_CASE("words: a producer that was replaced while it paused is refused", "[sim]") {
    auto const refused_with = [](const std::string& pause) {
        Scenario const scenario =
            scenario_with("base-three-brokers.json",
                          R"(, "run": {"virtual_time": "6s"}, "workload": {"flavour": "bump",
                "messages": 300, "pause_for": ")" +
                              pause + "\"}");
        RunResult const run = run_once(scenario, 1);
        INFO(pause);
        CHECK(run.verdict == RunVerdict::pass);
        return run.probe(broker::Probe::produce_refused);
    };

    CHECK(refused_with("500ms") > refused_with("0s"));
}

TEST_CASE("words: a retry budget ends a storm of copies", "[sim]") {
    auto const retries_with = [](const std::string& budget) {
        // Replication takes longer than the leader may wait for it.
        Scenario const scenario = scenario_with("base-three-brokers.json", R"(,
            "faults": {"script": [{"id": "slow", "at": "100ms", "do": "delay", "for": "5s",
                                   "args": {"by": "40ms"}}]},
            "run": {"virtual_time": "6s"},
            "workload": {"producers": 1, "idempotent": false, "messages": 100, "payload": "100B",
                         "ack_timeout": "50ms", "retry_budget": ")" + budget + "\"}");
        RunResult const run = run_once(scenario, 1);
        INFO(budget);
        CHECK(run.verdict == RunVerdict::pass);
        return run.retries;
    };

    CHECK(retries_with("0B") > 100);
    CHECK(retries_with("20KiB") == 20);
}

TEST_CASE("words: a drawn group of a partition avoids the brokers of other groups", "[sim]") {
    // No broker is elected while all three are isolated.
    Scenario const scenario = scenario_of(
        {"", R"j("when": {"event": "leader_elected"}, "do": "clock_forward", "target": "n1")j",
         R"j({"id": "cut", "at": "1s", "do": "partition", "for": "3s",
              "topology": [["leader(orders/0)"], ["one"], ["rest"]]},)j"});
    for (std::uint64_t seed = 0; seed < 12; ++seed) {
        RunResult const run = run_once(scenario, seed);
        CHECK(line_of_it(run).fired_at - run.faults.front().fired_at > Duration{3'000'000'000});
    }
}

TEST_CASE("words: an ordinary election does not complete an abandoned transfer", "[sim]") {
    Scenario const scenario = scenario_of(
        {"", R"j("at": "1s", "do": "transfer_leader", "target": "same(down)")j",
         R"j({"id": "down", "at": "900ms", "do": "crash", "target": "follower(orders/0)",
              "for": "3s"},
             {"id": "next", "at": "6s", "do": "crash", "target": "leader(orders/0)"},)j"});
    for (std::uint64_t seed = 0; seed < 8; ++seed) {
        CHECK(line_of_it(run_once(scenario, seed)).fate == ElementFate::fired);
    }
}

TEST_CASE("words: rare_probe passes over steady work, and fires at an election", "[sim]") {
    Scenario const scenario = scenario_of(
        {"",
         R"j("when": {"event": "rare_probe", "not_before": "1900ms"}, "do": "pause",
             "target": "n1", "for": "10ms")j",
         R"j({"id": "cut", "at": "2s", "do": "partition", "topology": "leader", "for": "1s"},)j",
         R"j(, "workload": {"messages": 700, "rate": "100/s", "payload": "20B", "consumers": 0},
             "tuning": {"wal.segment_bytes": "1MiB"})j"});
    int at_election = 0;
    for (std::uint64_t seed = 0; seed < 10; ++seed) {
        RunResult const run = run_once(scenario, seed);
        Duration const later = line_of_it(run).fired_at - run.faults.front().fired_at;
        at_election += later > Duration{} && later < Duration{500'000'000} ? 1 : 0;
    }
    CHECK(at_election >= 5);
}

TEST_CASE("words: a fault that waits in vain had no target", "[sim]") {
    RunResult const run = run_once(scenario_of({"", R"("at": "1s", "do": "promote")"}), 1);
    CHECK(line_of_it(run).fate == ElementFate::no_target);
}

}  // namespace brokersim
