// What of a scenario real machines play, what they play in another way, and what they refuse.
#include "sim/live/playable.h"

#include "tests/support/written_scenario.h"

#include <catch2/catch.hpp>

#include <algorithm>

namespace brokersim {
namespace {

Adapted adapted(const std::string& script, LivePlace place,
                const std::vector<std::string>& without = {}) {
    std::string const text =
        R"({"format": 1, "name": "played", "why": "A test.", "extends": "base-three-brokers.json",)"
        R"("faults": {"script": [)" +
        script + R"(]}, "tuning": {"wal.segment_bytes": "2MiB", "wal.group_max_batches": 2}})";
    Scenario const scenario = test::written_scenario("played", text);
    return adapt_to_machines(scenario, draw_run(scenario, 1), place, without);
}

Adapted adapted_group(const std::string& fault, LivePlace place) {
    std::string const text =
        R"({"format": 1, "name": "played", "why": "A test.", "extends": "base-three-brokers.json",)"
        R"("workload": {"group": "billing"}, "faults": {"script": [{"id": "it", "at": "1s", )" +
        fault + "}]}}";
    Scenario const scenario = test::written_scenario("played", text);
    return adapt_to_machines(scenario, draw_run(scenario, 1), place, {});
}

std::vector<std::string> words_of(const Adapted& plan) {
    std::vector<std::string> words;
    for (const Obstacle& obstacle : plan.obstacles) {
        words.push_back(obstacle.word);
    }
    return words;
}

using Words = std::vector<std::string>;

constexpr const char* rot = R"({"id": "rot", "at": "1s", "do": "bit_rot", "target": "n1"})";
constexpr const char* cut =
    R"({"id": "cut", "at": "1s", "do": "partition", "topology": "one", "for": "1s"})";

std::string crash(const std::string& kind) {
    return R"({"id": "kill", "at": "1s", "do": "crash", "target": "n1", "args": {"kind": ")" +
           kind + R"("}})";
}

TEST_CASE("damage needs a simulated disk, and is left out only on request") {
    Adapted const asked = adapted(rot, LivePlace::local);
    CHECK(words_of(asked) == Words{"bit_rot"});
    for (const char* const word : {"bit_rot", "simulated"}) {
        Adapted const without = adapted(rot, LivePlace::local, {word});
        CHECK(without.obstacles.empty());
        CHECK(without.config.plan.empty());
        CHECK(without.notes.size() > asked.notes.size());
    }
    CHECK(words_of(adapted(rot, LivePlace::local, {"drop"})) == Words{"bit_rot"});
}

TEST_CASE("each setting that only simulated clients have is named") {
    auto const notes_of = [](const std::string& setting) {
        Scenario const scenario = test::written_scenario(
            "played", R"({"format": 1, "name": "played", "why": "A test.",)"
                      R"("extends": "base-three-brokers.json", "workload": {)" +
                          setting + "}}");
        return adapt_to_machines(scenario, draw_run(scenario, 1), LivePlace::local, {}).notes;
    };
    CHECK(notes_of(R"("ack_timeout": "10ms", "fetch_min_bytes": "1KiB")").empty());
    CHECK(notes_of(R"("pause_for": "10ms")") == Words{"producers never pause"});
    CHECK(notes_of(R"("reread_after": "1s")") == Words{"consumers never start over"});
    CHECK(notes_of(R"("flavour": "bump")") == Words{"producers have the flavour of librdkafka"});
}

TEST_CASE("a crash is a kill -9, which a power loss is not") {
    Adapted const mixed = adapted(crash("mixed"), LivePlace::local);
    CHECK(mixed.obstacles.empty());
    REQUIRE(mixed.config.plan.size() == 1);
    CHECK(mixed.config.plan.front()[arg::crash_kind] == CrashKind::process);
    CHECK(words_of(adapted(crash("power"), LivePlace::local)) == Words{"power_loss"});
    CHECK(adapted(crash("power"), LivePlace::local, {"power_loss"}).config.plan.size() == 1);
}

TEST_CASE("a stopped process has a clock that runs on") {
    std::string const sleep =
        R"({"id": "sleep", "at": "1s", "do": "suspend", "target": "n1", "for": "1s"})";
    CHECK(words_of(adapted(sleep, LivePlace::local)) == Words{"stopped_clock"});
    Adapted const plan = adapted(sleep, LivePlace::local, {"stopped_clock"});
    REQUIRE(plan.config.plan.size() == 1);
    CHECK(plan.config.plan.front().number({{.key = "counts_suspend"}}) == 1);
}

TEST_CASE("brokerd lets administrators move partitions, and nothing else") {
    auto const asks = [](const std::string& kind) {
        return R"({"id": "asks", "at": "1s", "target": "n1", "do": ")" + kind + R"("})";
    };
    CHECK(adapted(asks("remove_voter"), LivePlace::local).obstacles.empty());
    CHECK(words_of(adapted(asks("add_learner"), LivePlace::local)) == Words{"add_learner"});
    CHECK(words_of(adapted(asks("remove_voter"), LivePlace::cluster)) == Words{"remove_voter"});
}

TEST_CASE("network partitions need proxies, which the brokers of others lack") {
    CHECK(adapted(cut, LivePlace::local).obstacles.empty());
    CHECK(words_of(adapted(cut, LivePlace::cluster)) == Words{"partition"});
}

TEST_CASE("a fault may wait only for what can be seen from outside") {
    auto const waiting = [](const std::string& event) {
        return R"({"id": "kill", "when": {"event": ")" + event +
               R"("}, "do": "crash", "target": "n1"})";
    };
    CHECK(adapted(waiting("ack_all_sent"), LivePlace::local).obstacles.empty());
    CHECK(adapted(waiting("ack_all_sent"), LivePlace::cluster).obstacles.empty());
    CHECK(words_of(adapted(waiting("wal_sync_done"), LivePlace::cluster)) == Words{"events"});
    CHECK(words_of(adapted(waiting("wal_sync_failed"), LivePlace::local)) == Words{"events"});
    CHECK(adapted(waiting("node_up"), LivePlace::cluster).obstacles.empty());
}

TEST_CASE("a fault may strike the source of an event only if that broker is known") {
    auto const waiting = [](const std::string& event) {
        return R"({"id": "kill", "when": {"event": ")" + event +
               R"("}, "do": "crash", "target": "source"})";
    };
    CHECK(adapted(waiting("node_up"), LivePlace::cluster).obstacles.empty());
    CHECK(adapted(waiting("ack_all_sent"), LivePlace::local).obstacles.empty());
    CHECK(words_of(adapted(waiting("ack_all_sent"), LivePlace::cluster)) == Words{"roles"});
    CHECK(words_of(adapted(waiting("producer_expired"), LivePlace::local)) == Words{"roles"});
}

TEST_CASE("brokerd gets the settings that it has flags for") {
    Adapted const plan = adapted(cut, LivePlace::local);
    CHECK(plan.flags == Words{"--segment-bytes", "2097152", "--durability", "fsync"});
    CHECK(std::any_of(plan.notes.begin(), plan.notes.end(), [](const std::string& note) {
        return note.starts_with("wal.group_max_batches keeps");
    }));
}

TEST_CASE("brokerd accepts any first sequence only if the scenario says so") {
    Scenario const scenario =
        test::written_scenario("played", R"({"format": 1, "name": "played", "why": "A test.",
            "extends": "base-three-brokers.json", "cluster": {"strict_unknown_producer": false}})");

    Adapted const plan = adapt_to_machines(scenario, draw_run(scenario, 1), LivePlace::local, {});

    CHECK(plan.flags.back() == "--any-first-sequence");
}

}  // namespace
TEST_CASE("live: local brokers get the offsets topic, and the run does not see it", "[live]") {
    Adapted const plan = adapted_group(
        R"j("do": "crash", "target": "coordinator(billing)", "args": {"kind": "process"})j",
        LivePlace::local);

    CHECK(plan.obstacles.empty());
    REQUIRE(plan.config.topics.size() == 1);
    CHECK(plan.config.topics.front().name == "orders");
    CHECK(std::ranges::any_of(plan.flags, [](const std::string& flag) {
        return flag.starts_with("__consumer_offsets:1:3");
    }));
}

TEST_CASE("live: faults of groups that real members cannot play are refused", "[live]") {
    auto const [fault, word] = GENERATE(table<const char*, std::string>({
        {R"j("do": "group_admin", "args": {"action": "wrong_join"})j", "group_admin"},
        {R"j("do": "member_stall", "target": "member(billing)", "args": {"part": "sync"})j",
         "sync"},
        {R"j("do": "member_crash", "target": "member(billing)", "args": {"phase": "syncing"})j",
         "sync"},
        {R"j("do": "member_resubscribe", "target": "member(billing)")j", "member_resubscribe"},
        {R"j("do": "pause", "target": "follower(__consumer_offsets/0)")j", "offsets_topic"},
        {R"j("do": "remove_voter", "target": "coordinator(billing)")j", "offsets_topic"},
    }));

    CHECK(words_of(adapted_group(fault, LivePlace::local)) == std::vector{word});
}

}  // namespace brokersim
