// Only undamaged disks are copied, so that whatever a drill finds wrong is its own doing.
#include "sim/world/drills.h"

#include "sim/oracle/check_place.h"
#include "sim/world/cluster.h"
#include "sim/world/disks.h"
#include "sim/world/server_config.h"
#include "sim/world/topic_lives.h"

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

}  // namespace

bool Drills::drill(std::uint32_t host, DrillAction action, std::uint64_t seed) {
    if (oracle_.losses().silently_exceeded()) {
        return false;  // the logs of the brokers may contradict each other
    }
    DrillPlan const planned = plan(host, action, seed);
    if (!planned.brokers[host].directory) {
        return false;
    }
    DrillOutcome const outcome = run_drill(planned);
    report(planned, outcome);
    return outcome.is_judged || outcome.failed_check;
}

DrillPlan Drills::plan(std::uint32_t host, DrillAction action, std::uint64_t seed) const {
    DrillPlan plan{.action = action,
                   .brokers = {},
                   .target = broker::BrokerId{host + 1},
                   .joined = {},
                   .now = cluster_[host].clock.at(setting_.now()),
                   .seed = seed};
    for (const Host& copied : cluster_.hosts()) {
        DrillBroker& broker =
            plan.brokers.emplace_back(DrillBroker{server_config(setting_, copied), std::nullopt});
        if (!copied.has_empty_disk && disks_.is_undamaged(copied)) {
            broker.directory = copied.disk->files().image();
        }
    }
    for (std::uint32_t const number : lives_.existing_partitions()) {
        broker::PartitionId const partition{number};
        if (oracle_.truth().hard_state(host + 1, partition).term != broker::Term{}) {
            plan.joined.push_back(partition);
        }
    }
    return plan;
}

void Drills::report(const DrillPlan& plan, const DrillOutcome& outcome) {
    std::uint32_t const node = plan.target.value();
    setting_.trace.fold(outcome.story.size());
    for (const std::string& line : outcome.story) {
        setting_.trace.line([&] { return fmt::format("drill on n{}: {}", node, line); });
    }
    if (!oracle_.enabled()) {
        return;
    }
    Violations& violations = oracle_.violations();
    violations.checked(rule_of(plan.action), outcome.is_judged ? 1 : 0);
    if (outcome.breach) {
        violations.add(outcome.breach->rule, node, [&] { return outcome.breach->text; });
    }
    if (const std::optional<broker::CheckFailure>& failure = outcome.failed_check) {
        violations.add_check(place_of(*failure), node, [&] {
            return fmt::format("in a drill on a copy, {}:{}: {} failed in {}", file_of(*failure),
                               failure->line, failure->condition, failure->function);
        });
    }
}

}  // namespace brokersim
