// Collects the events that triggers wait for, and forwards events to faults and the workload.
#include "sim/world/announcements.h"

#include "sim/faults/fault_engine.h"
#include "sim/kernel/workload.h"

#include <algorithm>
#include <array>

namespace brokersim {
namespace {

/// The name that scripts use for a fact about a partition (scenarios/src/format/properties.cpp);
/// empty: none.
std::string_view event_of(broker::FactKind kind) {
    using Named = std::pair<broker::FactKind, std::string_view>;
    constexpr std::array names = {Named{broker::FactKind::became_leader, "leader_elected"},
                                  Named{broker::FactKind::stepped_down, "leader_stepped_down"},
                                  Named{broker::FactKind::truncated, "log_truncated"},
                                  Named{broker::FactKind::committed, "raft_committed"},
                                  Named{broker::FactKind::installed, "snapshot_installed"},
                                  Named{broker::FactKind::compacted, "log_compacted"},
                                  Named{broker::FactKind::log_start, "log_start_applied"}};
    auto const at = std::find_if(names.begin(), names.end(),
                                 [=](const Named& one) { return one.first == kind; });
    return at == names.end() ? std::string_view{} : at->second;
}

}  // namespace

Announcements::Announcements(const RunConfig& config, FaultEngine& faults, Workload& workload)
    : faults_{faults}, workload_{workload} {
    std::vector<std::string> names;
    for (const Element& element : config.plan) {
        if (element.trigger.kind == Trigger::Kind::when) {
            names.push_back(element.trigger.event);
        }
        awaits_facts_ = awaits_facts_ || element.trigger.partition.has_value();
    }
    for (const StepConfig& step : config.steps) {
        names.push_back(step.trigger.event);
        awaits_facts_ = awaits_facts_ || step.trigger.partition.has_value();
    }
    probes_.choose(names, config.brokers);
    if (std::ranges::find(names, rare_probe_event) != names.end()) {
        rare_probes_.emplace(config.brokers);
    }
}

void Announcements::tell(std::string_view event, std::uint32_t host, std::uint64_t times,
                         std::string_view of, std::optional<std::uint32_t> partition) {
    faults_.on_event(event, host, times, of, partition);
    workload_.on_event(event, host, times, of, partition);
}

void Announcements::poll_probes(const Host& host) {
    look(host.index(), host.incarnation, host.node()->probes());
}

void Announcements::look(std::uint32_t host, std::uint32_t incarnation,
                         const broker::Probes& probes) {
    probes_.look(host, incarnation, probes,
                 [&](const std::string& name, std::uint64_t times) { tell(name, host, times); });
}

void Announcements::tell_facts(const Host& host) {
    // Collect the events before announcing any: a triggered fault may kill the node, which owns the
    // facts.
    std::vector<std::pair<std::string_view, std::uint32_t>> events;
    for (const broker::Fact& fact : host.node()->facts()) {
        std::string_view const name = event_of(fact.kind);
        if (!name.empty()) {
            events.emplace_back(name, fact.partition.value());
        }
    }
    for (const auto& [name, partition] : events) {
        tell(name, host.index(), 1, {}, partition);
    }
}

}  // namespace brokersim
