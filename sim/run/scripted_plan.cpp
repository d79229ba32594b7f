// Rewrites drawn faults and drawn values as explicit parts of a scenario.
#include "sim/run/scripted_plan.h"

#include "scenarios/parser.h"
#include "scenarios/src/format/keys.h"
#include "scenarios/src/format/run_config.h"
#include "scenarios/writer.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {
namespace {

Element as_scripted(Element element) {
    // A random pause, stall or slow disk waits for a write if the machine is idle. The scripted
    // fault needs an explicit `arm` trigger to do so.
    bool const waits = element.kind->waits == Waits::always;
    if (!element.scripted && waits && element.trigger.kind == Trigger::Kind::at) {
        element.trigger.kind = Trigger::Kind::arm;
        element.trigger.on = ArmOn::write;
    }
    element.may_miss = element.may_miss || !element.scripted;
    element.scripted = true;
    return element;
}

ExpectSpec of_one_seed(ExpectSpec expect) {
    // The parser rejects a property that no fault threatens. Every run checks all properties
    // anyway.
    if (expect.kind == ExpectSpec::Kind::holds) {
        expect.holds = {"safety", "liveness"};
    }
    expect.sometimes.clear();
    expect.in_seeds_at_least_ppb = ExpectSpec{}.in_seeds_at_least_ppb;
    expect.in_seeds_of = 0;
    return expect;
}

/// Sets may_miss on the faults that the drawn cluster rules out, such as the crash of a follower in
/// a cluster of one. The parser would reject them otherwise.
void let_impossible_faults_miss(Scenario& scenario) {
    std::vector<ScriptElement>& script = scenario.faults.script;
    for (const Diagnostic& found :
         parse_scenario_text(scenario.path, write_scenario(scenario)).diagnostics) {
        for (std::size_t i = 0; i < script.size() && found.severity == Severity::error; ++i) {
            if ((found.pointer + "/").starts_with(fmt::format("/faults/script/{}/", i))) {
                script[i].may_miss = true;
            }
        }
    }
}

}  // namespace

Scenario with_script(const Scenario& scenario, const std::vector<Element>& plan,
                     std::uint64_t seed) {
    Scenario scripted = scenario;
    scripted.faults = {.heal = scenario.faults.heal, .limits = scenario.faults.limits};
    for (const Element& element : plan) {
        scripted.faults.script.emplace_back(as_scripted(element));
    }
    RunConfig const drawn = draw_run(scenario, seed);
    scripted.cluster.brokers = Distribution::fixed(drawn.brokers);
    if (scenario.system == nullptr) {  // the default depends on the script
        scripted.cluster.disk_joins_syncs = Distribution::fixed(drawn.disk_joins_syncs);
    }
    if (scenario.cluster.zones.empty()) {
        scripted.cluster.zone_count = Distribution::fixed(std::ssize(drawn.zones));
        scripted.cluster.zone_latency = Distribution::fixed(drawn.zone_latency.nanoseconds());
    }
    for (std::size_t topic = 0; topic < scripted.cluster.topics.size(); ++topic) {
        scripted.cluster.topics[topic].partitions =
            Distribution::fixed(drawn.topics[topic].partitions);
    }
    if (!scenario.workload.group.empty()) {
        scripted.workload.consumers = Distribution::fixed(drawn.consumers);
        scripted.workload.members = Distribution::fixed(std::ssize(drawn.members));
        scripted.workload.groups =
            Distribution::fixed(std::max<std::int64_t>(std::ssize(drawn.groups), 1));
    }
    if (scenario.workload.steps.empty() && scenario.workload.rate_mhz.smallest() == spread_rate) {
        // The rate must stay when the run or the workload gets shorter.
        scripted.workload.rate_mhz =
            Distribution::fixed(1'000'000'000'000 / drawn.steps.front().interval.nanoseconds());
    }
    scripted.run.warm_up = Distribution::fixed(drawn.warm_up.nanoseconds());
    scripted.run.virtual_time = Distribution::fixed(drawn.virtual_time.nanoseconds());
    scripted.run.seed_list = {seed};
    scripted.run.seed_count = 1;
    scripted.regressions.clear();
    scripted.expect = of_one_seed(scenario.expect);
    if (scenario.cluster.brokers.smallest() != scenario.cluster.brokers.largest()) {
        let_impossible_faults_miss(scripted);
    }
    return scripted;
}

}  // namespace brokersim
