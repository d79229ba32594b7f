// A run has the same result however often it spills, also if the file becomes full.
#include "sim/run.h"
#include "tests/support/library_scenario.h"
#include "tests/support/memory_spill_file.h"

#include <catch2/catch.hpp>

namespace brokersim {

TEST_CASE("spilling: it changes no run of a swarm", "[sim]") {
    Scenario const swarm = test::library_scenario("swarm/quick-swarm.json");
    std::uint64_t read_bytes = 0;
    for (std::uint64_t seed = 1; seed <= 40; ++seed) {
        INFO("seed " << seed);
        std::string history;
        RunResult const plain = run_once(swarm, seed, {.history_json = &history});

        auto const file = std::make_shared<test::MemorySpillFile>();
        file->capacity_bytes = seed % 4 == 0 ? 20'000 : SIZE_MAX;
        std::string spilled_history;
        RunResult const spilled =
            run_once(swarm, seed, {.history_json = &spilled_history, .spilling = {file, 1}});

        CHECK(spilled.trace_hash == plain.trace_hash);
        CHECK(spilled.verdict == plain.verdict);
        CHECK(spilled.checks.sum() == plain.checks.sum());
        CHECK((spilled_history == history));
        read_bytes += file->read_bytes();
    }
    CHECK(read_bytes > 1'000'000);
}

}  // namespace brokersim
