// Consumer groups: how members are drawn, and which faults a swarm draws for them.
#include "faults/kinds/consumers.h"
#include "scenarios/src/format/run_config.h"
#include "scenarios/writer.h"
#include "tests/scenarios/document.h"

#include <catch2/catch.hpp>

#include <algorithm>
#include <set>

using namespace brokersim;
using namespace brokersim::test;

namespace {

Scenario group_swarm(const std::string& members) {
    return good(R"("cluster": {"topics": [{"name": "orders", "partitions": 2}]},
        "workload": {"group": "billing", "groups": 2, "session_timeout": "1s", "members": )" +
                members + R"(}, "faults": {"swarm": true}, "run": {"virtual_time": "20s"})");
}

std::vector<std::string> plan_texts(const RunConfig& run) {
    std::vector<std::string> texts;
    for (const Element& element : run.plan) {
        texts.push_back(write_element(element));
    }
    return texts;
}

}  // namespace

TEST_CASE("groups: without `members` the consumers are the members", "[scenarios]") {
    RunConfig const run = draw_run(good(R"("workload": {"consumers": 2, "group": "billing"})"), 1);

    CHECK(run.consumers == 0);
    REQUIRE(run.members.size() == 2);
    CHECK(run.members[1].heartbeat_every == Duration{1'000'000'000});
}

TEST_CASE("groups: members are dealt in turn, and an empty group is dropped", "[scenarios]") {
    RunConfig const three = draw_run(group_swarm("3"), 1);
    RunConfig const one = draw_run(group_swarm("1"), 1);

    CHECK(three.consumers == 1);
    REQUIRE(three.groups.size() == 2);
    CHECK(three.groups[1].name == "billing-2");
    CHECK(three.members[1].group == 1);
    CHECK(three.members[2].group == 0);
    CHECK(one.groups.size() == 1);
}

TEST_CASE("groups: the rebalance timeout is at least the session timeout", "[scenarios]") {
    Scenario const scenario = good(R"("workload": {"group": "billing", "session_timeout": "45s"})");

    CHECK(draw_run(scenario, 1).members.at(0).max_poll_interval == Duration{45'000'000'000});
}

TEST_CASE("groups: the offsets topic precedes created topics", "[scenarios]") {
    Scenario const scenario = good(R"("cluster": {"topics": [
        {"name": "a", "partitions": 3, "replication_factor": 2, "min_insync_replicas": 2,
         "first_offset": 7, "retention_bytes": "1KiB"}, {"name": "b", "partitions": 2}]},
        "workload": {"group": "billing"},
        "faults": {"script": [{"id": "new", "at": "1s", "do": "create_topic"}]})");

    RunConfig const run = draw_run(scenario, 1);

    REQUIRE(run.topics.size() == 4);
    CHECK(run.offsets_partition == 5);
    const broker::TopicConfig& offsets = run.topics[2];
    CHECK(offsets.name == offsets_topic_name);
    CHECK(offsets.partitions == 1);
    CHECK(offsets.replication_factor == 2);
    CHECK(offsets.min_insync_replicas == 2);
    CHECK(offsets.first_offset == broker::Offset{});
    CHECK(offsets.retention_bytes == 0);
    CHECK(run.plan.front()[arg::topic] == 3);
}

TEST_CASE("groups: a run without members draws the faults of a scenario without a group",
          "[scenarios]") {
    Scenario const without_members = group_swarm("0");
    Scenario without_group = without_members;
    without_group.workload = {};

    for (std::uint64_t seed = 1; seed <= 10; ++seed) {
        RunConfig const run = draw_run(without_members, seed);

        CHECK(!run.offsets_partition);
        CHECK(run.topics.size() == draw_run(without_group, seed).topics.size());
        CHECK(plan_texts(run) == plan_texts(draw_run(without_group, seed)));
    }
}

TEST_CASE("groups: a swarm draws every fault of groups, and spares the offsets", "[scenarios]") {
    Scenario const scenario = group_swarm("3");
    std::set<FaultKind> kinds;
    std::set<MemberPhase> phases;
    std::set<StallPart> parts;
    std::set<FaultKind> on_coordinators;

    for (std::uint64_t seed = 1; seed <= 50; ++seed) {
        RunConfig const run = draw_run(scenario, seed);
        for (const Element& element : run.plan) {
            if (element.kind->group == "consumer") {
                kinds.insert(element.kind);
                phases.insert(element[arg::phase]);
                parts.insert(element[arg::part]);
            } else if (element.target.kind == TargetKind::coordinator) {
                on_coordinators.insert(element.kind);
            } else if (element.kind->name == "delete_records") {
                CHECK(named_partition(element) != run.offsets_partition);
            }
        }
    }

    CHECK(kinds.size() == 5);
    CHECK(phases.size() == 5);
    CHECK(parts.size() == 3);
    CHECK(on_coordinators ==
          std::set{fault_kind("crash"), fault_kind("shutdown"), fault_kind("pause")});
}

TEST_CASE("groups: a drawn plan is valid as a script, and reads back unchanged", "[scenarios]") {
    Scenario const swarm = group_swarm("3");

    for (std::uint64_t seed = 1; seed <= 10; ++seed) {
        RunConfig const drawn = draw_run(swarm, seed);
        Scenario scripted = swarm;
        scripted.faults.swarm = false;
        scripted.faults.script.assign(drawn.plan.begin(), drawn.plan.end());

        ParseOutcome const read = parse_case(write_scenario(scripted));

        INFO(summary(read));
        REQUIRE(read.scenario.has_value());
        CHECK(plan_texts(draw_run(*read.scenario, seed)) == plan_texts(drawn));
    }
}
