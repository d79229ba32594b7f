// Tests of the order in which a part runs its chunks.
#include "sim/campaign/seed_plan.h"

#include <catch2/catch.hpp>

#include <set>
#include <string>

namespace brokersim {
namespace {

constexpr std::size_t scripted_scenarios = 200;

/// As in the library, the swarm comes last, and a scenario with random faults is drawn beside it.
reports::Manifest swarm_comes_last() {
    reports::Manifest manifest;
    for (std::size_t i = 0; i < scripted_scenarios; ++i) {
        manifest.scenarios.push_back({"s" + std::to_string(i), "", "", "", "holds", 1, 20, i == 7});
    }
    manifest.scenarios.push_back({"swarm", "", "", "", "holds", 8, 20, true});
    return manifest;
}

ChunkPlan next_of(ChunkOrder& order) {
    return order.next().value_or(ChunkPlan{.chunk = UINT64_MAX});
}

}  // namespace

TEST_CASE("chunk order: each part begins with a swarm, and its workers take turns", "[command]") {
    reports::Manifest manifest = swarm_comes_last();
    manifest.shards = 3;
    SeedPlan const plan{manifest};
    for (std::uint32_t shard = 0; shard < manifest.shards; ++shard) {
        ChunkOrder order{plan, shard};
        for (int worker = 0; worker < 8; ++worker) {
            ChunkPlan const chunk = next_of(order);
            CHECK(chunk.chunk % manifest.shards == shard);
            CHECK((chunk.scenario == scripted_scenarios) == (worker % 2 == 0));
        }
    }
}

TEST_CASE("chunk order: one planted bug precedes the first swarm", "[command]") {
    reports::Manifest manifest = swarm_comes_last();
    manifest.scenarios[0].mutant = manifest.scenarios[1].mutant = "bug";
    SeedPlan const plan{manifest};
    ChunkOrder order{plan, 0};

    CHECK(next_of(order).scenario == 0);
    CHECK(next_of(order).scenario == scripted_scenarios);
}

TEST_CASE("chunk order: swarms get half of the time, whatever a chunk costs", "[command]") {
    reports::Manifest const manifest = swarm_comes_last();
    SeedPlan const plan{manifest};
    for (std::int64_t const swarm_cost : {1'000, 100'000}) {
        constexpr std::int64_t other_cost = 10'000;
        ChunkOrder order{plan, 0};
        std::int64_t lead = 0;
        for (std::size_t others = 0; others < scripted_scenarios;) {
            ChunkPlan const chunk = next_of(order);
            order.charge(chunk, chunk.of_swarm ? swarm_cost : other_cost);
            lead += chunk.of_swarm ? swarm_cost : -other_cost;
            others += chunk.of_swarm ? 0 : 1;
            REQUIRE(lead > -2 * other_cost);
            REQUIRE(lead < 2 * swarm_cost);
        }
    }
}

TEST_CASE("chunk order: every chunk runs once, wherever a part is resumed", "[command]") {
    reports::Manifest manifest = swarm_comes_last();
    manifest.seeds = 10'000;
    SeedPlan const plan{manifest};
    for (std::size_t const per_attempt : {1U, 7U, 1'000U}) {
        Reach reach;
        std::set<std::uint64_t> begun;
        for (bool has_more = true; has_more;) {
            ChunkOrder order{plan, 0, reach};
            for (std::size_t i = 0; has_more && i < per_attempt; ++i) {
                ChunkPlan const chunk = next_of(order);
                has_more = plan.has(chunk.chunk);
                if (has_more) {
                    REQUIRE(begun.insert(chunk.chunk).second);
                    reach.add(chunk);
                }
            }
            for (std::uint64_t chunk = 0; plan.has(chunk); ++chunk) {
                REQUIRE(reach.covers(plan.at(chunk)) == begun.contains(chunk));
            }
        }
        CHECK(plan.chunks_of(0, 1) == begun.size());
    }
}

}  // namespace brokersim
