// The enumeration of whole logs, the model that judges them, and states that are played alone.
#include "scenarios/parser.h"
#include "sim/enumerate/log_enumeration.h"

#include <catch2/catch.hpp>

using namespace brokersim;
using namespace brokersim::enumeration;
using broker::BrokerId;
using broker::Durability;

namespace {

LogPlan planned(const std::string& name, std::uint64_t seed,
                Durability durability = Durability::fsync) {
    ParseOutcome const outcome =
        parse_scenario(std::string{BROKERSIM_LIBRARY_DIR} + "/enumerate/" + name + ".json");
    REQUIRE(outcome.scenario);
    RunConfig config = draw_run(*outcome.scenario, seed);
    config.tuning.wal.durability = durability;
    std::expected<LogPlan, std::string> plan = plan_log(config);
    INFO((plan ? std::string{} : plan.error()));
    REQUIRE(plan);
    return std::move(*plan);
}

std::string first_finding(const LogReport& report) {
    return report.findings.empty() ? ""
                                   : report.findings[0].code + " in " + report.findings[0].state;
}

Entry entry(std::uint64_t index, std::uint64_t term, std::uint8_t byte = 1) {
    return Entry::of(LogIndex{index}, Term{term}, false, Bytes(8, std::byte{byte}));
}

std::string code_of(const LogModel& model, const Found& found) {
    return std::string{model.judge(found).value_or(Judgement{}).code};
}

}  // namespace

TEST_CASE("enumerate: small logs survive every crash at every crash point", "[enumerate]") {
    for (const char* const name : {"small-log-cut-and-rolled", "small-log-behind-a-base"}) {
        for (std::uint64_t seed = 1; seed <= 3; ++seed) {
            LogPlan const plan = planned(name, seed);

            LogReport const report = enumerate_log(plan, Nested::shaped);

            INFO(name << " seed " << seed);
            CHECK(first_finding(report) == "");
            CHECK(report.crash_points == plan.events + 1);
            CHECK(report.visited > 50'000);
            CHECK(report.distinct > 5'000);
            CHECK(report.nested > report.visited / 2);
        }
    }
}

TEST_CASE("enumerate: unsynced acknowledged data survives a process death, not always a power loss",
          "[enumerate]") {
    for (Durability const durability : {Durability::write_cache, Durability::none}) {
        LogPlan plan = planned("small-log-cut-and-rolled", 1, durability);
        CHECK(first_finding(enumerate_log(plan, Nested::shaped)) == "");

        plan.acks_are_durable = true;

        CHECK(first_finding(enumerate_log(plan, Nested::none)).starts_with("LOST_ACKED"));
    }
}

TEST_CASE("enumerate: a log may recover its older segments from their indexes", "[enumerate]") {
    LogPlan const plain = planned("small-log-cut-and-rolled", 1);
    RunConfig config = plain.config;
    config.tuning.wal.index_bytes = 1024;
    LogPlan const indexed = plan_log(config).value();

    CHECK(indexed.events > plain.events);
    CHECK(first_finding(enumerate_log(indexed, Nested::none)) == "");
}

TEST_CASE("enumerate: the same seed visits the same images", "[enumerate]") {
    LogReport const a = enumerate_log(planned("small-log-cut-and-rolled", 5), Nested::shaped);
    LogReport const b = enumerate_log(planned("small-log-cut-and-rolled", 5), Nested::shaped);

    CHECK(a.hash == b.hash);
    CHECK(a.visited == b.visited);
    CHECK(a.distinct == b.distinct);
}

TEST_CASE("enumerate: every image with its nested crashes, small log", "[enumerate]") {
    LogReport const report = enumerate_log(planned("small-log-cut-and-rolled", 2), Nested::all);

    CHECK(first_finding(report) == "");
    CHECK(report.nested_crash_points > 1'000);
}

TEST_CASE("enumerate: the model names each way in which a recovery is wrong", "[enumerate]") {
    HardState const first_vote{Term{1}, BrokerId{1}};
    LogModel model;
    model.store(first_vote);
    for (std::uint64_t index = 1; index <= 4; ++index) {
        model.append(entry(index, 1));
    }
    model.promise(LogIndex{3});
    model.store(HardState{Term{2}, BrokerId{}});
    model.truncate(LogIndex{4});
    model.append(entry(4, 2));
    LogModel const unpromised = model;
    model.promise_all();
    Found found{.entries = model.entries(), .hard_state = {Term{2}, BrokerId{}}};
    REQUIRE(code_of(model, found) == "");

    SECTION("an entry less is lost, if it was promised") {
        found.entries.pop_back();
        CHECK(code_of(model, found) == "LOST_ACKED");
        CHECK(code_of(unpromised, found) == "");
        found.entries.pop_back();
        CHECK(code_of(unpromised, found) == "LOST_ACKED");
    }
    SECTION("an entry that was never appended is a phantom") {
        found.entries.push_back(entry(5, 2));
        CHECK(code_of(model, found) == "PHANTOM");
    }
    SECTION("an entry in the middle that is missing is a gap") {
        found.entries.erase(found.entries.begin() + 2);
        CHECK(code_of(model, found) == "OFFSET_GAP");
    }
    SECTION("a payload that is not whole is a torn batch") {
        found.entries[1] = entry(2, 1, 0);
        CHECK(code_of(model, found) == "TORN_BATCH");
    }
    SECTION("a former term, or none, is a second vote") {
        found.hard_state = GENERATE_COPY(first_vote, HardState{});
        CHECK(code_of(model, found) == "DOUBLE_VOTE");
        CHECK(code_of(unpromised, found) == "DOUBLE_VOTE");  // it is below the term of the log
    }
    SECTION("a truncated entry is back in place of its successor") {
        found.entries.back() = entry(4, 1);
        CHECK(code_of(model, found) == "LOST_ACKED");
        CHECK(code_of(unpromised, found) == "");
    }
    SECTION("a truncated entry is back after the truncation was promised") {
        model.truncate(LogIndex{4});
        CHECK(code_of(model, found) == "");
        model.promise_all();
        CHECK(code_of(model, found) == "RESURRECTED");
    }
    SECTION("a snapshot must be the one that was written, and stay once it is promised") {
        model.compact(entry(2, 1, 9));
        Found compacted{{}, entry(2, 1, 9), {entry(3, 1), entry(4, 2)}, found.hard_state};
        CHECK(code_of(model, compacted) == "");
        CHECK(code_of(model, found) == "");
        model.promise_snapshot();
        CHECK(code_of(model, found) == "LOST_ACKED");
        compacted.snapshot = entry(2, 1, 8);
        CHECK(code_of(model, compacted) == "PHANTOM");
    }
    SECTION("a refused image is a crash loop") {
        found.refusal = "wal: damaged";
        CHECK(code_of(model, found) == "CRASHLOOP");
    }
}

TEST_CASE("enumerate: an entry that returns in a second recovery was resurrected", "[enumerate]") {
    Found found{.entries = {entry(1, 1)}, .hard_state = {Term{1}, BrokerId{1}}};
    Entry const appended = entry(2, 1, 7);
    LogModel model{{entry(1, 1), entry(2, 1), entry(3, 1)}};
    model.restart(found);
    model.append(appended);
    auto const code_with = [&](std::vector<Entry> entries) {
        return code_of(model, {{}, {}, std::move(entries), found.hard_state});
    };

    CHECK(code_with({entry(1, 1), appended}) == "");
    CHECK(code_with({entry(1, 1)}) == "");
    CHECK(code_with({entry(1, 1), entry(2, 1)}) == "RESURRECTED");
    CHECK(code_with({entry(1, 1), appended, entry(3, 1)}) == "RESURRECTED");
    CHECK(code_with({}) == "LOST_ACKED");
    model.promise(LogIndex{2});
    CHECK(code_with({entry(1, 1)}) == "LOST_ACKED");
    found.hard_state.vote = BrokerId{2};
    CHECK(code_with({entry(1, 1), appended}) == "DOUBLE_VOTE");
}

TEST_CASE("enumerate: states are printed and parsed alike", "[enumerate]") {
    using enum UnitFate;
    Crash const power{41,
                      Survivors{{lost, kept, cut, cut_by_8, zeros, garbage}, false, {false, true}}};
    for (const auto& [state, name] :
         {std::pair{LogState{{power}}, "e41.power.u01cbzg.s0.n01"},
          std::pair{LogState{{power, {9, Survivors{}}}},
                    "e41.power.u01cbzg.s0.n01+e9.power.u.s1.n"},
          std::pair{LogState{{{3, std::nullopt, {0, 1, 12}}}}, "e3.process.f0-1-12"}}) {
        CHECK(state.text() == name);
        CHECK(LogState::parse(name) == state);
    }
    for (const char* const bad :
         {"", "e", "e1", "e1.power", "e1.power.u0.s2.n", "e1.power.u9.s1.n", "x1.power.u.s1.n",
          "e1.power.u.s1.n+e1.process.f", "e1.power.u.s1.n+e1.power.u.s1.n+e1.power.u.s1.n",
          "e1.process.f-", "e1.process.f1-", "e1.process.f99999999999",
          "e99999999999999999999.power.u.s1.n"}) {
        INFO(bad);
        CHECK_FALSE(LogState::parse(bad));
    }
}

TEST_CASE("enumerate: a finding is shrunk, and can be repeated", "[enumerate]") {
    // Acknowledged before the sync, but judged as if a power loss could take nothing.
    LogPlan plan = planned("small-log-cut-and-rolled", 1, Durability::none);
    plan.acks_are_durable = true;
    LogReport const report = enumerate_log(plan, Nested::none);
    REQUIRE(first_finding(report).starts_with("LOST_ACKED"));
    LogState const small = LogState::parse(report.findings[0].state).value();
    REQUIRE_FALSE(small.crashes[0].power->units.empty());

    // Other surviving data does not matter for the loss.
    LogState large = small;
    std::ranges::fill(large.crashes[0].power->units, UnitFate::garbage);
    Findings<LogState> findings;
    findings.add("LOST_ACKED", large);
    Finding const shrunk =
        std::move(findings).shrink([&](const LogState& one) { return play(plan, one); }).at(0);

    CHECK(shrunk.state == small.text());
    CHECK(std::ranges::count(small.crashes[0].power->units, UnitFate::lost) ==
          std::ssize(small.crashes[0].power->units));
    CHECK(play(plan, small).value().text == shrunk.text);
}

TEST_CASE("enumerate: a state can be played alone, and a sound one ends without a finding",
          "[enumerate]") {
    LogPlan const plan = planned("small-log-cut-and-rolled", 1);
    // The name is that of the next segment, whose file has its space ahead.
    Crash crash{plan.events, Survivors{.names = {true}}};

    Played const played = play(plan, {{crash}}).value();

    CHECK(played.code == "");
    CHECK(played.story.size() > plan.events);
    crash.power->units = {UnitFate::kept};
    CHECK_FALSE(play(plan, {{crash}}));  // everything is synced at the end
    crash.power->units.clear();
    ++crash.event;
    CHECK_FALSE(play(plan, {{crash}}));
}
