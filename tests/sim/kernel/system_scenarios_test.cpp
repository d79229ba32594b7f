// The parser refuses what a system cannot support, and a swarm draws only the rest.
#include "faults/fault_type.h"
#include "scenarios/writer.h"
#include "tests/sim/kernel/toy_system.h"

#include <catch2/catch.hpp>

#include <set>

namespace brokersim {
namespace {

std::string errors_of(const ParseOutcome& parsed) {
    std::string errors;
    for (const Diagnostic& one : parsed.diagnostics) {
        errors +=
            one.severity == Severity::error ? fmt::format("{} {}", one.code, one.pointer) : "";
    }
    return errors;
}

TEST_CASE("a scenario gets one error for each key that its system cannot support", "[kernel]") {
    auto const script = [](std::string_view fault) {
        return fmt::format(R"("faults": {{"script": [{{"id": "f", {}}}]}},)", fault);
    };
    for (const auto& [keys, pointer] : std::vector<std::pair<std::string, std::string>>{
             {R"("cluster": {"brokers": 5},)", "/cluster/brokers"},
             {R"("cluster": {"topics": [{"name": "a", "partitions": 2}]},)",
              "/cluster/topics/0/partitions"},
             {R"("cluster": {"disk": {"profile": {"choice": ["xfs", "liar"]}}},)",
              "/cluster/disk/profile"},
             {R"("workload": {"compression": "zstd"},)", "/workload/compression"},
             {R"("tuning": {"raft.heartbeat": "10ms"},)", "/tuning/raft.heartbeat"},
             {script(R"("at": "0s", "do": "bit_rot", "target": "n1")"), "/faults/script/0/do"},
             {script(R"("at": "0s", "do": "transfer_leader", "target": "n1")"),
              "/faults/script/0/do"},
             {script(R"("when": {"event": "wal_sync_failed"}, "do": "crash", "target": "n1")"),
              "/faults/script/0/when/event"},
             {script(R"("arm": {"on": "snapshot"}, "do": "crash", "target": "n1")"),
              "/faults/script/0/arm/on"}}) {
        CHECK(errors_of(toy::parse(keys)) == "SCN236 " + pointer);
    }
    CHECK(errors_of(toy::parse(R"("tuning": {"toy.size": 101},)")) == "SCN218 /tuning/toy.size");
}

TEST_CASE("the faults that a swarm draws for a system are valid as its script", "[kernel]") {
    Scenario const swarm = toy::Run::valid(toy::parse(R"("faults": {"swarm": true},)"));
    std::size_t faults = 0;
    for (std::uint64_t seed = 0; seed < 100; ++seed) {
        Scenario scripted = swarm;
        scripted.faults = {};
        for (const Element& element : draw_run(swarm, seed).plan) {
            REQUIRE(why_unfit(swarm.system, element.kind).empty());
            scripted.faults.script.emplace_back(element);
            ++faults;
        }
        REQUIRE_THAT(errors_of(parse_scenario_text("toy.json", write_scenario(scripted))),
                     !Catch::Contains("SCN236"));
    }
    CHECK(faults > 1000);
}

TEST_CASE("the fault of a system is checked, written and drawn like any other", "[kernel]") {
    auto const with = [](std::string_view args) {
        return toy::parse(fmt::format(
            R"("faults": {{"random": {{"toy.throttle": {{"every": "100ms", "args": {}}}}}}},)",
            args));
    };
    CHECK(errors_of(with(R"({"level": 10})")) == "SCN014 /faults/random/toy.throttle/args/level");
    CHECK(errors_of(with(R"({"by": "1s"})")) == "SCN224 /faults/random/toy.throttle/args/by");
    CHECK_THAT(write_scenario(toy::Run::valid(with("{}"))), Catch::Contains(R"({"level": 3})"));

    Scenario swarm = toy::Run::valid(toy::parse(R"("faults": {"swarm": true},)"));
    auto const levels = [&swarm] {
        std::set<std::int64_t> drawn;
        for (std::uint64_t seed = 0; seed < 200; ++seed) {
            for (const Element& element : draw_run(swarm, seed).plan) {
                if (element.kind->name == "toy.throttle") {
                    drawn.insert(element.number(element.kind->args.at(0)));
                }
            }
        }
        return drawn;
    };
    CHECK(levels().size() == 9);
    swarm.system = nullptr;
    CHECK(levels().empty());
}

TEST_CASE("a wrong description is refused with the cause", "[kernel]") {
    auto const start = [](sys::Machine&) { return nullptr; };
    CHECK_THROWS_WITH(add_system({.name = "raft", .start = start}),
                      Catch::Contains("this name is taken"));
    CHECK_THROWS_WITH(add_system({.name = "My Log", .start = start}),
                      Catch::Contains("lower-case"));
    CHECK_THROWS_WITH(add_system({.name = "log"}), Catch::Contains("no start"));
    CHECK_THROWS_WITH(
        add_system({.name = "log", .start = start, .settings = {{.name = "n", .low = 1}}}),
        Catch::Contains("out of its range"));
    CHECK_THROWS_WITH(add_system({.name = "log", .start = start, .faults = {{.name = "compact"}}}),
                      Catch::Contains("needs a begin"));
}

}  // namespace
}  // namespace brokersim
