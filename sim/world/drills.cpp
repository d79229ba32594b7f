// Copies the disks of the run for a drill, and reports what the drill finds. Only undamaged disks
// are copied, so that whatever a drill finds wrong is its own doing.
#include "sim/drills/drill.h"
#include "sim/oracle/check_place.h"
#include "sim/world/world.h"

#include <fmt/core.h>

namespace brokersim {
namespace {

Rule rule_of(DrillAction action) {
    switch (action) {
        case DrillAction::incomplete_copy:
        case DrillAction::wrong_flags:
            return Rule::r27;
        case DrillAction::other_flags:
        case DrillAction::foreign_directory:
        case DrillAction::added_topic:
            return Rule::r28;
        case DrillAction::restart:
            return Rule::l5;
        case DrillAction::start:
            return Rule::r24;
        case DrillAction::orders:
            return Rule::r31;
        case DrillAction::frames:
            return Rule::b13;
        case DrillAction::any:
        case DrillAction::migration:
        case DrillAction::repair:
        case DrillAction::wrong_repair:
        case DrillAction::older_copy:
        case DrillAction::full_disk:
            break;
    }
    return Rule::r29;
}

/// Lets the target's process crash, or its machine lose power, and notes what its disk keeps.
void plan_start(const Oracle& oracle, const Host& host, DrillPlan& plan) {
    const DiskTruth& truth = oracle.truth();
    bool const keeps_cache = plan.seed % 2 == 0;
    if (keeps_cache) {
        plan.brokers[host.index()].directory = host.disk->files().cached_image();
        plan.machine_start = host.disk->files().machine_start();
    }
    for (PartitionId const partition : plan.joined) {
        const InfoLog& committed = oracle.model()[partition].committed;
        if (truth.contradicts_base(host.number, partition) || committed.ends()) {
            continue;
        }
        const FoldedLog& log = keeps_cache ? truth.written_log(host.number, partition)
                                           : truth.durable_log(host.number, partition);
        OwedReplica& owed =
            plan.owed.emplace_back(partition, truth.hard_state(host.number, partition).term);
        if (const Link* const last = log.at(log.last_index())) {
            owed.end = {log.last_index(), last->term};
            if (committed[owed.end.index].chain == last->chain) {
                owed.end_offset = broker::Offset{committed[owed.end.index].end_offset};
            }
        }
    }
}

DrillPlan plan_drill(const Cluster& cluster, std::uint32_t host, DrillAction action,
                     std::uint64_t seed) {
    const Oracle& oracle = cluster.oracle();
    DrillPlan plan{.action = action,
                   .brokers = {},
                   .target = broker::BrokerId{host + 1},
                   .joined = {},
                   .now = cluster[host].clock.at(oracle.now()),
                   .seed = seed};
    for (const Host& copied : cluster.hosts()) {
        DrillBroker& broker =
            plan.brokers.emplace_back(DrillBroker{cluster.flags_of(copied), std::nullopt});
        if (!copied.has_empty_disk && cluster.disks.is_undamaged(copied)) {
            broker.directory = copied.disk->files().image();
        }
    }
    for (std::uint32_t const number : cluster.lives.existing_partitions()) {
        broker::PartitionId const partition{number};
        if (oracle.truth().hard_state(host + 1, partition).term != broker::Term{}) {
            plan.joined.push_back(partition);
        }
    }
    if (action == DrillAction::start && plan.brokers[host].directory) {
        plan_start(oracle, cluster[host], plan);
    }
    return plan;
}

void report_drill(Oracle& oracle, const DrillPlan& plan, const DrillOutcome& outcome) {
    std::uint32_t const node = plan.target.value();
    oracle.trace.fold(outcome.story.size());
    for (const std::string& line : outcome.story) {
        oracle.trace.line([&] { return fmt::format("drill on n{}: {}", node, line); });
    }
    if (!oracle.enabled()) {
        return;
    }
    Violations& violations = oracle.violations();
    violations.checked(rule_of(plan.action), outcome.is_judged ? 1 : 0);
    if (outcome.breach) {
        violations.add(
            outcome.breach->rule, node, [&] { return outcome.breach->text; },
            outcome.breach->where);
    }
    if (const std::optional<broker::CheckFailure>& failure = outcome.failed_check) {
        violations.add_check(place_of(*failure), node, [&] {
            return fmt::format("in a drill on a copy, {}:{}: {} failed in {}", file_of(*failure),
                               failure->line, failure->condition, failure->function);
        });
    }
}

}  // namespace

bool World::drill(std::uint32_t host, DrillAction action, std::uint64_t seed) {
    if (oracle_.losses().silently_exceeded()) {
        return false;  // the logs of the brokers may contradict each other
    }
    DrillPlan const planned = plan_drill(cluster_, host, action, seed);
    if (!planned.brokers[host].directory) {
        return false;
    }
    DrillOutcome const outcome = run_drill(planned);
    cluster_.forget_probes();
    report_drill(oracle_, planned, outcome);
    return outcome.is_judged || outcome.failed_check;
}

}  // namespace brokersim
