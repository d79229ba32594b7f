// The plan of one seed, written as a file, gives the same run.
#include "sim/run/scripted_plan.h"

#include "broker_core/base/hash.h"
#include "scenarios/parser.h"
#include "scenarios/src/format/library.h"
#include "scenarios/writer.h"
#include "sim/run.h"

#include <catch2/catch.hpp>

namespace brokersim {

TEST_CASE("scripted plan: its file is valid, and gives the same run", "[shrink]") {
    // These swarms compress batches and replace disks, so another run id would change their runs.
    for (const char* const name : {"quick-swarm", "nightly-swarm"}) {
        FoundScenarios const found = find_scenario(name, {BROKERSIM_LIBRARY_DIR});
        REQUIRE(found.paths.size() == 1);
        ParseOutcome const swarm = parse_scenario(found.paths.front());
        REQUIRE(swarm.scenario.has_value());
        for (std::uint64_t number = 1; number <= 10; ++number) {
            std::uint64_t const seed = broker::mix64(number);
            RunResult const drawn = run_once(*swarm.scenario, seed, {});

            Scenario scripted = with_script(*swarm.scenario, drawn.plan, seed);
            scripted.name = "scenario";
            ParseOutcome read = parse_scenario_text("scenario.json", write_scenario(scripted));
            INFO(name << " with seed " << seed << ": " << render_text(read.diagnostics, 3));
            REQUIRE(read.scenario.has_value());
            RunResult const played = run_once(*read.scenario, seed, {});
            CHECK(played.events == drawn.events);
            CHECK(played.trace_hash == drawn.trace_hash);
        }
    }
}

}  // namespace brokersim
