// Tests of the final checks of a run: the sums of world and history, and the drain of a partition
// that no client can read.
#include "sim/run.h"
#include "sim/world/world.h"
#include "tests/support/library_scenario.h"

#include <catch2/catch.hpp>

#include <string>

namespace brokersim {

TEST_CASE("accounting: the sums of world and history agree, until one of them is changed",
          "[sim]") {
    RunConfig const config = draw_run(test::library_scenario("base/base-three-brokers.json"), 7);
    Trace trace{nullptr, nullptr};
    World world{config, Checks{}, trace};
    world.run();
    CHECK(world.imbalance().empty());

    Recorder& recorder = world.recorder();
    std::string rule;
    SECTION("an outcome without a response") {
        reports::SendMop const mop{recorder.key(0), recorder.message(1, 1'000'000), 5};
        recorder.history().send_done(0, recorder.process(0), reports::OpType::ok, {&mop, 1});
        rule = "W2";
    }
    SECTION("a drain that lacks records") {
        recorder.history().drain(0, reports::Drain{recorder.key(0), 0, 20, {}, {}, {}});
        rule = "W4";
    }
    CHECK(world.imbalance().substr(0, 2) == rule);
}

TEST_CASE("drain: records that no client can read are read from the disks", "[sim]") {
    std::string history;
    RunOptions options;
    options.history_json = &history;

    RunResult const run =
        run_once(test::library_scenario("damage/two-of-three-rotten-beyond.json"), 1, options);

    CHECK_FALSE(run.excuses.empty());
    CHECK(run.verdict == RunVerdict::pass);
    CHECK(history.find(R"("source":"oracle")") != std::string::npos);
    CHECK(run.judgement.verdict == reports::Verdict::pass);
}

}  // namespace brokersim
