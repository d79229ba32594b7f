// Classifies a scenario by the targets of its scripted faults and by the probes that it expects.
#include "sim/live/failover.h"

#include "broker_core/base/probes.h"

#include <algorithm>
#include <array>

namespace brokersim {
namespace {

bool names_leader(const std::vector<Target>& targets) {
    return std::ranges::count(targets, TargetKind::leader, &Target::kind) > 0;
}

bool takes_leader_out(const Element& element) {
    if (is_by_chance(element)) {
        return false;
    }
    if (element.kind->name == "partition") {
        return element.shape == Shape::leader || element.shape == Shape::leader_with_clients ||
               std::ranges::any_of(element.groups, names_leader);
    }
    if (element.kind->name == "rolling_restart" && element.target.kind == TargetKind::all) {
        return true;
    }
    return element.target.kind == TargetKind::leader &&
           element.kind->traits.overlap({Trait::kills, Trait::stops, Trait::pauses});
}

bool expects(const ExpectSpec& expect, broker::Probe probe) {
    return std::ranges::count(expect.reaches, name_of(probe)) > 0 ||
           std::ranges::count(expect.sometimes, name_of(probe)) > 0;
}

}  // namespace

Failover failover_of(const ExpectSpec& expect, const std::vector<broker::TopicConfig>& topics,
                     const std::vector<Element>& plan) {
    auto const is_replicated = [](const auto& topic) { return topic.replication_factor > 1; };
    if (std::ranges::none_of(topics, is_replicated) ||
        std::ranges::none_of(plan, takes_leader_out)) {
        return Failover::none;
    }
    return expects(expect, broker::Probe::leader_elected) ||
                   expects(expect, broker::Probe::leader_stepped_down)
               ? Failover::expected
               : Failover::provoked;
}

}  // namespace brokersim
