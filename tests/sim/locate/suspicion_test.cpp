// Tests of the ranking behind `locate`, with blocks made up here.
#include "sim/locate/suspicion.h"

#include "sim/coverage/code_map.h"

#include <catch2/catch.hpp>

namespace brokersim {
namespace {

constexpr StepKind write = 1;
constexpr StepKind vote = 2;
constexpr Block always = 0;
constexpr Block rare = 1;
constexpr Block of_votes = 2;

/// A hundred steps of each kind; `rare` runs in one of them.
UsualCode usual_steps() {
    UsualCode usual;
    for (int i = 0; i < 100; ++i) {
        usual.add({write, i == 0 ? std::vector{always, rare} : std::vector{always}});
        usual.add({vote, {always, of_votes}});
    }
    return usual;
}

}  // namespace

TEST_CASE("locate: the share of steps in which a block runs depends on their kind", "[sim]") {
    UsualCode const usual = usual_steps();

    CHECK(usual.share(write, always) > 0.99);
    CHECK(usual.share(write, rare) < 0.02);
    CHECK(usual.share(write, of_votes) < 0.01);
    CHECK(usual.share(vote, of_votes) > 0.99);
    CHECK(usual.share(3, always) == 0.5);  // nothing is known of such steps
}

TEST_CASE("locate: code that ran before failures and rarely otherwise is suspicious", "[sim]") {
    UsualCode const usual = usual_steps();
    Suspicion suspicion;
    suspicion.add({{write, {always, rare}}, {vote, {always, of_votes}}}, usual);
    suspicion.add({{write, {always}}, {write, {always, rare}}}, usual);

    std::vector<double> const bits = suspicion.of_blocks();

    CHECK(bits[rare] > 3);
    CHECK(bits[always] < 0.1);
    CHECK(bits[of_votes] < 0.1);

    std::vector<CodePlace> const places = {{"Wal::append", "broker_core/wal/wal.cpp", 10},
                                           {"Wal::cut", "broker_core/wal/wal.cpp", 20},
                                           {"", "", 0}};
    std::vector<SuspectFunction> const ranked = rank_functions(bits, places);
    REQUIRE(ranked.size() == 2);
    CHECK(ranked[0].place.function == "Wal::cut");
    CHECK(ranked[0].place.line == 20);
}

TEST_CASE("locate: what ran in the step that failed outranks what ran before", "[sim]") {
    constexpr Block earlier = 3;
    UsualCode const usual = usual_steps();
    Suspicion suspicion;
    suspicion.add({{write, {always, rare}}, {write, {always}}, {write, {always, earlier}}}, usual);

    std::vector<double> const bits = suspicion.of_blocks();

    CHECK(bits[rare] > bits[earlier]);
    CHECK(bits[earlier] > 1);
}

TEST_CASE("locate: addresses become functions of the broker's source files", "[sim]") {
    std::vector<CodePlace> const places = parse_places(
        "0x0000000000001000\n"
        "broker::Number<broker::LogIndexTag, unsigned long>::next() const\n"
        "/src/broker_core/base/number.h:22\n"
        "broker::raft::Raft::maybe_commit()\n"
        "/src/broker_core/raft/replication.cpp:236 (discriminator 2)\n"
        "0x0000000000001010\n"
        "operator()\n"
        "/src/broker_core/raft/replication.cpp:238\n"
        "0x0000000000001020\n"
        "broker::raft::Raft::maybe_commit()\n"
        "/src/broker_core/raft/replication.cpp:250\n"
        "0x0000000000001030\n"
        "broker::(anonymous namespace)::pad_to(std::vector<std::byte>&, unsigned long)\n"
        "/src/broker_core/wal/wal.cpp:13\n"
        "0x0000000000001040\n"
        "??\n"
        "??:0\n");

    REQUIRE(places.size() == 5);
    CHECK(places[0].function == "raft::Raft::maybe_commit");
    CHECK(places[0].file == "broker_core/raft/replication.cpp");
    CHECK(places[0].line == 236);
    CHECK(places[1].function == "raft::Raft::maybe_commit");  // a lambda in it
    CHECK(places[1].line == 238);
    CHECK(places[3].function == "pad_to");
    CHECK(places[4].function.empty());
}

TEST_CASE("locate: the step that a failed CHECK aborts is the newest step of the failure") {
    UsualCode usual;
    StepRecorder recorder{usual, FailurePlace{.event = 5, .node = 1}};
    recorder.on_event(3, Time{}, Work{});
    recorder.on_node(1, 1, NodeChange::crashed);  // an injected crash is no step
    CHECK(recorder.last_steps().size() == 1);     // only the start of the process

    recorder.on_event(5, Time{}, Work{});
    recorder.on_disk(1, 2);
    recorder.on_node(1, 2, NodeChange::crashed);
    std::deque<CoveredStep> const steps = recorder.last_steps();
    REQUIRE(steps.size() == 2);
    CHECK(steps.front().kind == static_cast<StepKind>(WorkKind::disk_done) << 8U);
}

}  // namespace brokersim
