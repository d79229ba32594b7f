// Ladders, causes and signatures of small hand-made timelines; bundles read back as written.
#include "reports/diagnosis/ladder.h"

#include "reports/diagnosis/diagnosis.h"
#include "reports/diagnosis/explain.h"
#include "reports/diagnosis/lanes.h"
#include "reports/results/bundle.h"

#include <catch2/catch.hpp>

namespace brokersim::reports {
namespace {

/// One message in one partition on three brokers.
Timeline timeline_with(std::vector<Rung> rungs) {
    Timeline timeline;
    timeline.brokers = 3;
    timeline.run = "00000000000000aa";
    timeline.partitions = {Partition{"orders/0", 3}};
    timeline.messages = {TracedMessage{1, 42, 0}};
    timeline.moments = std::move(rungs);
    return timeline;
}

Rung at(std::uint64_t event, Change step, std::uint32_t node, std::uint64_t index = 5) {
    bool const entry = step >= Change::appended && step <= Change::committed;
    bool const end = step == Change::truncated || step == Change::lost;
    return Rung{.change = step,
                .node = node,
                .incarnation = 1,
                .event = event,
                .time_ns = static_cast<std::int64_t>(event) * 1000,
                .term = 2,
                .index = entry || end ? index : 0,
                .count = 1};
}

std::string_view cause_of(std::vector<Rung> rungs) {
    Timeline const timeline = timeline_with(std::move(rungs));
    return Ladder(timeline, 0).cause_of_loss(UINT64_MAX);
}

}  // namespace

TEST_CASE("lanes: active faults are shown next to the state of a broker", "[ladder]") {
    Timeline timeline = timeline_with({});
    auto const fault = [&](const char* kind, const char* group, std::uint32_t node) {
        Fault one;
        one.kind = kind;
        one.group = group;
        one.nodes = {node};
        timeline.faults.push_back(one);
    };
    fault("slow_disk", "disk", 1);
    fault("clock_back", "clock", 1);
    fault("slow_link", "network", 3);
    fault("pause", "process", 2);
    auto const moment = [&](Change change, std::uint32_t node, std::uint32_t number) {
        Moment one;
        one.change = change;
        one.event = timeline.moments.size() + 1;
        one.node = node;
        one.item = number;
        timeline.moments.push_back(one);
    };
    for (std::uint32_t const node : {1U, 2U, 3U}) {
        moment(Change::started, node, 0);
    }
    moment(Change::became_leader, 1, 0);
    for (std::uint32_t const number : {0U, 1U, 2U, 3U}) {
        moment(Change::fault_began, timeline.faults[number].nodes.front(), number);
    }
    moment(Change::fault_ended, 1, 0);
    std::string const text = lanes_text(timeline, LaneFilter{});
    CHECK(text.find(" /^^ d   ") != std::string::npos);
    CHECK(text.find(" /^^ * n ") != std::string::npos);
    CHECK(text.find(" /=^ * n ") != std::string::npos);
    CHECK(text.find(" /=^ c n ") != std::string::npos);
}

TEST_CASE("ladder: the first missing station before the ack is the cause", "[ladder]") {
    Rung const sent = at(1, Change::sent, 0);
    Rung const appended = at(3, Change::appended, 1);
    Rung const written = at(4, Change::written, 1);
    Rung const ack = at(9, Change::ack_sent, 1);

    CHECK(cause_of({sent, appended, ack}) == "never_written");
    CHECK(cause_of({sent, appended, written, ack}) == "acked_unsynced");
    CHECK(cause_of({sent, appended, written, at(5, Change::synced, 1), ack,
                    at(10, Change::synced, 2)}) == "acked_unsynced");
    std::vector<Rung> quorum = {sent, appended, written, at(5, Change::synced, 1),
                                at(6, Change::synced, 2)};
    auto const with = [&](std::vector<Rung> more) {
        std::vector<Rung> all = quorum;
        all.insert(all.end(), more.begin(), more.end());
        return cause_of(all);
    };
    CHECK(with({ack}) == "acked_uncommitted");
    CHECK(with({at(7, Change::committed, 1), ack, at(12, Change::truncated, 2)}) ==
          "truncated_after_commit");
    CHECK(with({at(7, Change::committed, 1), ack, at(12, Change::lost, 1)}) == "lost_on_disk");
    CHECK(with({at(7, Change::committed, 1), ack}).empty());
}

TEST_CASE("ladder: one admission means written twice, two mean an unrecognised retry", "[ladder]") {
    std::vector<Rung> rungs = {at(1, Change::sent, 0), at(2, Change::admitted, 1),
                               at(3, Change::appended, 1, 5), at(8, Change::appended, 1, 6)};
    Timeline const once = timeline_with(rungs);
    rungs.insert(rungs.begin() + 3, at(7, Change::admitted, 1));
    Timeline const twice = timeline_with(rungs);

    CHECK(Ladder(once, 0).cause_of_copies() == "written_twice");
    CHECK(Ladder(twice, 0).cause_of_copies() == "dedup_lost");
    CHECK(ladder_text(once, 0).find("the copies diverge at the append") != std::string::npos);
}

TEST_CASE("ladder: a station that a system does not report proves nothing", "[ladder]") {
    auto const of_system = [](std::vector<Rung> rungs) {
        Timeline timeline = timeline_with(std::move(rungs));
        for (Change const step : {Change::admitted, Change::written}) {
            timeline.hidden_stations[static_cast<std::size_t>(step)] = true;
        }
        return timeline;
    };
    Timeline const lost = of_system({at(1, Change::sent, 0), at(3, Change::appended, 1),
                                     at(4, Change::ack_sent, 1), at(9, Change::lost, 1)});
    CHECK(Ladder(lost, 0).cause_of_loss(UINT64_MAX) == "acked_unsynced");
    CHECK_THAT(ladder_text(lost, 0), Catch::Contains("synced") && !Catch::Contains("written"));

    Timeline const twice = of_system({at(2, Change::received, 1), at(3, Change::appended, 1, 5),
                                      at(7, Change::received, 1), at(8, Change::appended, 1, 6)});
    CHECK(Ladder(twice, 0).cause_of_copies() == "dedup_lost");
    CHECK_THAT(ladder_text(twice, 0), Catch::Contains("the message was received 2 times"));
}

TEST_CASE("ladder: a retry is a duplicate only in a log that has the first copy", "[ladder]") {
    auto const duplicate_after = [](std::vector<Rung> rungs) {
        rungs.insert(rungs.begin(), at(3, Change::appended, 1, 5));
        rungs.push_back(at(9, Change::appended, 2, 6));
        return Ladder(timeline_with(rungs), 0).duplicate().has_value();
    };

    CHECK_FALSE(duplicate_after({}));
    CHECK(duplicate_after({at(4, Change::appended, 2, 5)}));
    CHECK_FALSE(duplicate_after({at(4, Change::appended, 2, 5), at(5, Change::truncated, 2, 5)}));
    CHECK(duplicate_after({at(4, Change::committed, 1, 5)}));  // broker 2 got a snapshot
}

TEST_CASE("explain: a station that was never passed has a line", "[ladder]") {
    Timeline const timeline = timeline_with(
        {at(1, Change::sent, 0), at(2, Change::appended, 1), at(9, Change::ack_sent, 1)});

    std::string const text = ladder_text(timeline, 0);

    CHECK(text.find("never  no broker   written") != std::string::npos);
    CHECK(text.find("never  no broker   synced") != std::string::npos);
    CHECK(text.find("orders/0 #42 of producer-1   (id 1/42)") != std::string::npos);
}

TEST_CASE("explain: messages that passed the same stations have one story", "[ladder]") {
    Timeline timeline = timeline_with({});
    timeline.messages = {TracedMessage{1, 0, 0}, TracedMessage{1, 1, 0}, TracedMessage{1, 2, 0}};
    for (std::uint32_t message = 0; message < 3; ++message) {
        for (Change const step : {Change::sent, Change::appended, Change::ack_sent}) {
            timeline.moments.push_back(at(10 * message + 10, step, 1, 5 + message));
            timeline.moments.back().item = message;
        }
    }
    timeline.moments.push_back(at(40, Change::lost, 1, 7));  // only the last one was ever on a disk
    timeline.moments.back().item = 2;
    Diagnosis diagnosis;
    diagnosis.messages = {0, 1, 2};

    std::string const text = explain_text(timeline, diagnosis);

    CHECK(text.find("(id 1/0)") != std::string::npos);
    CHECK(text.find("and 1 more message with the same stations") != std::string::npos);
    CHECK(text.find("(id 1/1)") == std::string::npos);
    CHECK(text.find("(id 1/2)") != std::string::npos);
}

TEST_CASE("diagnosis: of the messages of one event, the affected one is explained", "[ladder]") {
    Timeline timeline = timeline_with({});
    timeline.messages = {TracedMessage{1, 0, 0}, TracedMessage{1, 1, 0}};
    for (Change const step :
         {Change::appended, Change::written, Change::synced, Change::committed}) {
        for (std::uint32_t node = 1; node <= 3; ++node) {
            timeline.moments.push_back(at(10, step, node));
        }
    }
    for (Rung rung : {at(11, Change::appended, 1, 6), at(20, Change::ack_sent, 1)}) {
        if (rung.change == Change::ack_sent) {
            timeline.moments.push_back(rung);  // the sound message comes first
        }
        rung.item = 1;
        timeline.moments.push_back(rung);
    }

    Diagnosis const lost = diagnose(timeline, {.violated = "R16", .event = 20, .node = 1}, {});
    CHECK(lost.messages.front() == 1);
    CHECK(cause_sentence(timeline, lost).find("written on 0") != std::string::npos);
    // A rule that is not about messages gets no story of one.
    Diagnosis const other = diagnose(timeline, {.violated = "R20", .event = 20, .node = 1}, {});
    CHECK(cause_sentence(timeline, other).empty());
}

TEST_CASE("explain: a copy that is truncated and appended again is not stored", "[ladder]") {
    Timeline const timeline = timeline_with(
        {at(3, Change::appended, 1), at(4, Change::written, 1), at(5, Change::synced, 1),
         at(7, Change::truncated, 1), at(7, Change::appended, 1), at(9, Change::ack_sent, 1)});

    Diagnosis const diagnosis = diagnose(timeline, {.violated = "R16", .event = 9, .node = 1}, {});

    CHECK(cause_sentence(timeline, diagnosis).find("written on 0 and synced on 0") !=
          std::string::npos);
    std::string const text = ladder_text(timeline, 0);
    CHECK(text.find("was truncated") < text.rfind("in memory"));
}

TEST_CASE("diagnosis: a sound acknowledgement is not the cause of an early commit", "[ladder]") {
    Timeline const timeline = timeline_with({at(3, Change::appended, 1), at(4, Change::written, 1),
                                             at(5, Change::committed, 1), at(6, Change::synced, 1),
                                             at(7, Change::synced, 2), at(9, Change::ack_sent, 1)});
    Failure const failure{.violated = "R7", .event = 5, .node = 1, .index = 5};

    CHECK(cause_sentence(timeline, diagnose(timeline, failure, {})) ==
          "at event 5 the message was written on 1 and synced on 0 of 3 brokers");
}

TEST_CASE("diagnosis: the circumstances name the kind of the step and the last fault", "[ladder]") {
    Timeline timeline = timeline_with({});
    timeline.faults = {
        Fault{.id = "a", .kind = "clog", .nodes = {1, 3}, .event = 7, .effective = true},
        Fault{.id = "b", .kind = "pause", .event = 9},
        Fault{.id = "c", .kind = "wipe", .event = 30, .effective = true}};
    Failure failure{.violated = "R20", .event = 20, .time_ns = 2'000, .node = 2, .during = "disk"};

    CHECK(diagnose(timeline, failure, {}).circumstances ==
          "n2 handled a disk completion; the last fault began 0.000002 s earlier: clog on n1, n3");
}

TEST_CASE("diagnosis: a run that never settles fails at its deadline", "[ladder]") {
    Timeline timeline = timeline_with({at(10, Change::sent, 0), at(12, Change::received, 2)});
    timeline.moments.insert(
        timeline.moments.begin(),
        {.change = Change::phase, .event = 8, .item = timeline.add_text("heal")});
    Failure const failure{.violated = "L2", .stuck_phase = "settle", .stuck_event = 90};

    Diagnosis const diagnosis = diagnose(timeline, failure, {});

    CHECK(diagnosis.signature == "L2/stuck.received/none");
    CHECK(diagnosis.event == 90);
    CHECK(cause_sentence(timeline, diagnosis) ==
          "no broker sent success; the message got as far as \"received\" on n2 at event 12");
}

TEST_CASE("diagnosis: copies of a waiting message are not the cause of a standstill", "[ladder]") {
    Timeline timeline = timeline_with({at(10, Change::sent, 0), at(12, Change::appended, 2, 5),
                                       at(20, Change::sent, 0), at(22, Change::appended, 2, 6)});
    timeline.moments.insert(
        timeline.moments.begin(),
        {.change = Change::phase, .event = 8, .item = timeline.add_text("heal")});
    Failure const failure{.violated = "L4", .stuck_phase = "settle", .stuck_event = 90};

    CHECK(cause_sentence(timeline, diagnose(timeline, failure, {})) ==
          "no broker sent success; the message got as far as \"appended\" on n2 at event 22");
}

TEST_CASE("signature: the fault counts only if it touched the message's brokers in its time",
          "[signature]") {
    Timeline timeline = timeline_with({at(10, Change::sent, 0), at(12, Change::admitted, 1),
                                       at(13, Change::appended, 1), at(20, Change::ack_sent, 1)});
    Failure const failure{.violated = "R16", .event = 20, .node = 1};
    auto const signature = [&](std::uint64_t event, std::uint32_t node) {
        timeline.faults = {Fault{
            .id = "f", .kind = "crash.power", .nodes = {node}, .event = event, .effective = true}};
        return diagnose(timeline, failure, Judgement{}).signature;
    };

    CHECK(signature(15, 1) == "R16/never_written/crash.power");
    CHECK(signature(5, 1) == "R16/never_written/none");
    CHECK(signature(15, 2) == "R16/never_written/none");
    CHECK(signature(25, 1) == "R16/never_written/none");
}

TEST_CASE("signature: a rule about an entry includes what happened to that entry", "[signature]") {
    auto const cause = [](std::vector<Rung> rungs) {
        Timeline const timeline = timeline_with(std::move(rungs));
        Failure const failure{
            .violated = "R25", .event = 20, .node = 1, .during = "disk", .index = 5};
        return diagnose(timeline, failure, Judgement{}).cause;
    };
    Rung const appended = at(3, Change::appended, 1);

    CHECK(cause({appended}) == "never_written");
    CHECK(cause({appended, at(9, Change::written, 1)}) == "acked_unsynced");
    CHECK(cause({appended, at(9, Change::written, 1), at(10, Change::truncated, 1)}) ==
          "truncated_after_commit");
    CHECK(cause({appended, at(9, Change::written, 1), at(30, Change::synced, 1)}) ==
          "acked_unsynced");
    CHECK(cause({appended, at(9, Change::synced, 2)}) == "never_written");  // another broker's disk
}

TEST_CASE("signature: a rule about a broker includes how it was violated, or the last action",
          "[signature]") {
    Timeline timeline = timeline_with({});
    Failure failure{.violated = "R9", .event = 20, .node = 1, .detail = "vote", .during = "disk"};
    auto const cause = [&] { return diagnose(timeline, failure, Judgement{}).cause; };

    CHECK(cause() == "vote");
    failure.detail.clear();
    CHECK(cause() == "on_disk");
    timeline.moments = {Moment{.change = Change::became_leader, .node = 2, .event = 20}};
    CHECK(cause() == "on_disk");
    timeline.moments = {Moment{.change = Change::became_leader, .node = 1, .event = 20}};
    CHECK(cause() == "become_leader");
}

TEST_CASE("signature: a run that does not settle is named by the station of its newest message",
          "[signature]") {
    Timeline const timeline = timeline_with(
        {at(1, Change::sent, 0), at(2, Change::received, 1), at(4, Change::appended, 1)});
    Failure const failure{.violated = "L2", .stuck_phase = "settle"};

    CHECK(diagnose(timeline, failure, Judgement{}).cause == "stuck.appended");
    CHECK(diagnose(timeline_with({}), failure, Judgement{}).cause == "stuck.settle");
}

TEST_CASE("message names: only those of this run are found", "[ladder]") {
    Timeline const timeline = timeline_with({});

    CHECK(timeline.find("1/42") == 0U);
    CHECK(timeline.find("00000000000000aa/1/42") == 0U);
    CHECK_FALSE(timeline.find("00000000000000bb/1/42"));
    for (const char* const name : {"", "/", "1", "1/", "x/42", "1/43", "-1/42"}) {
        CHECK_FALSE(timeline.find(name));
    }
}

TEST_CASE("bundle: it reads back unchanged, even with hostile text", "[bundle]") {
    Repro repro;
    repro.scenario_name = "a\"b</script>\n";
    repro.scenario_json = R"({"name":"x"})";
    repro.seed = UINT64_MAX;
    repro.trace_hash = 0x123456789abcdef0U;
    repro.checkpoints = {1, UINT64_MAX};
    repro.plan = {{R"({"id":"f"})", true}};
    repro.faults = {{"f", "crash", "n1", "effective"}};
    repro.violated = {"R16"};
    repro.signature = "R16/x/none";

    auto const read = parse_repro(to_json(repro));

    REQUIRE(read.has_value());
    CHECK(read->scenario_name == repro.scenario_name);
    CHECK(read->seed == repro.seed);
    CHECK(read->checkpoints == repro.checkpoints);
    CHECK(read->plan.front().json == repro.plan.front().json);
    CHECK(to_json(*read).size() == to_json(repro).size());
    std::string const text = to_json(repro);
    for (std::size_t cut = 0; cut < text.size() - 2; ++cut) {
        REQUIRE_FALSE(parse_repro(text.substr(0, cut)).has_value());
    }
}

TEST_CASE("bundle: event marks read back, and any other file gives none", "[bundle]") {
    std::vector<EventMark> const marks = {{1, 2, 3, 4}, {0xffffffff, 14, 0xffffff, INT64_MAX}};

    std::vector<EventMark> const read = decode_marks(encode_marks(marks));

    REQUIRE(read.size() == 2);
    CHECK(read[1].state == marks[1].state);
    CHECK(read[1].kind == marks[1].kind);
    CHECK(read[1].target == marks[1].target);
    CHECK(read[1].time_ns == marks[1].time_ns);
    CHECK(decode_marks("nonsense").empty());
    CHECK(decode_marks("").empty());
}

}  // namespace brokersim::reports
