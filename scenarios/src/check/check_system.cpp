// Refuses the keys, faults, targets and events that the system of a scenario cannot support.
#include "faults/fault_type.h"
#include "scenarios/src/check/meaning.h"
#include "scenarios/src/format/key_tables.h"
#include "scenarios/src/format/knobs.h"
#include "scenarios/src/format/systems.h"
#include "scenarios/writer.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

namespace brokersim {
namespace {

std::string_view system_of(const Meaning& m) {
    return m.scenario.system == nullptr ? broker_name : m.scenario.system->name;
}

void refuse(Meaning& m, const std::string& at, std::string_view what, std::string_view why) {
    if (m.good({at})) {
        m.error(at, "SCN236", fmt::format("the system {} cannot take {}", system_of(m), what),
                std::string{why}, m.written("", "system") ? "/system" : "");
    }
}

/// Refuses each key of the table, except those of `allowed`, that differs from its default. A
/// resolved file states all keys.
template <class Spec>
void allow_keys(Meaning& m, const std::string& at, const key_tables::Table<Spec>& table,
                const Spec& spec, std::string_view allowed, std::string_view of_kafka = {}) {
    static const Spec usual;
    for (const key_tables::Key<Spec>& row : table.keys) {
        key_tables::Writing const out{.scenario = &m.scenario, .row = &row};
        auto const is_among = [&](std::string_view words) {
            return std::ranges::contains(words_of({.words = words}), row.key);
        };
        if (row.write != nullptr && !is_among(allowed) &&
            !(m.scenario.system->speaks_kafka && is_among(of_kafka)) &&
            row.write(out, spec) != row.write(out, usual)) {
            refuse(m, pointer_to(at, row.key), "the key " + json_quoted(row.key),
                   is_among(of_kafka) ? "its description does not set speaks_kafka"
                                      : "only the broker and its oracle support it");
        }
    }
}

void check_own_target(Meaning& m, const Target& target, const std::string& at) {
    if (m.scenario.system != nullptr && !fits_systems(target.kind)) {
        refuse(m, at, "the target " + json_quoted(target.text), "no fact names that role");
    }
    for (const Target& part : target.parts) {
        check_own_target(m, part, at);
    }
}

void check_own_trigger(Meaning& m, const Trigger& trigger, const std::string& at) {
    if (trigger.kind == Trigger::Kind::when) {
        check_own_name(m, trigger.event, at + "/when/event");
        check_own_target(m, trigger.target.value_or(Target{}), at + "/when/target");
    } else if (m.scenario.system != nullptr && trigger.kind == Trigger::Kind::arm &&
               !fits_systems(trigger.on)) {
        refuse(m, at + "/arm/on", json_quoted(name_of(trigger.on)), "no fact shows that work");
    }
}

void check_own_fault(Meaning& m, const WrittenFault& fault) {
    const Element& element = fault.element;
    const std::string& at = fault.at;
    if (std::string_view const why = why_unfit(m.scenario.system, element.kind); !why.empty()) {
        refuse(m, fault.random != nullptr ? at : at + "/do",
               fmt::format("the fault {}", element.kind->name), why);
    } else if (m.scenario.system != nullptr) {
        if (element.only != 0) {
            refuse(m, at + "/only", "the key \"only\"", "the simulator cannot read its messages");
        }
        for (const ArgumentRow& row : element.kind->args) {
            if (row.is_broker_only && element.number(row) != row.initial) {
                refuse(m, at + "/args", "the argument " + json_quoted(row.key),
                       "only the broker has it");
            }
        }
    }
    check_own_trigger(m, element.trigger, at);
    for (const Target& target : fault.targets) {
        check_own_target(m, target, at + "/target");
    }
    for (const Target& target : element.groups | std::views::join) {
        check_own_target(m, target, at + "/topology");
    }
    if (fault.random != nullptr) {
        for (const std::string& event : fault.random->events) {
            check_own_name(m, event, at + "/events");
        }
    }
}

void check_own_cluster(Meaning& m) {
    using namespace key_tables;
    const Scenario& scenario = m.scenario;
    const ClusterSpec& cluster = scenario.cluster;
    if (m.most_brokers() > scenario.system->nodes_max) {
        refuse(m, "/cluster/brokers", fmt::format("{} nodes", m.most_brokers()),
               fmt::format("set \"brokers\" of \"cluster\" to at most {}",
                           scenario.system->nodes_max));
    }
    if (cluster.topics.size() > 1 && !scenario.system->speaks_kafka) {
        refuse(m, "/cluster/topics", "several topics", "its description does not set speaks_kafka");
    }
    for (std::size_t i = 0; i < cluster.topics.size(); ++i) {
        allow_keys(m, pointer_to("/cluster/topics", i), topic_keys, cluster.topics[i], "name",
                   "partitions");
    }
    allow_keys(m, "/cluster", cluster_keys, cluster,
               "brokers zones zone_count topics network disk clocks start");
    allow_keys(m, "/cluster/disk", disk_keys, cluster, "write sync read sector profile mixed");
    for (DiskProfile const profile : {DiskProfile::liar, DiskProfile::full}) {
        if (cluster.disk_profile == Distribution::fixed(to_number(profile)) ||
            std::ranges::contains(cluster.disk_profile.values(), to_number(profile))) {
            refuse(m, "/cluster/disk/profile", "the profiles liar and full",
                   "only the broker tells the simulator which loss or standstill they excuse");
        }
    }
    allow_keys(m, "/workload", workload_keys, scenario.workload,
               "producers consumers messages rate payload retry_backoff request_timeout steps",
               "idempotent payload_content batch_records linger max_in_flight "
               "partitions_per_request timestamps record_age retry_attempts retry_budget "
               "ack_timeout delivery_timeout fetch_bytes fetch_min_bytes reread_after "
               "mixed_versions");
    allow_keys(m, "/faults", fault_keys, scenario.faults,
               "script random swarm swarm_kinds swarm_pace swarm_aimed limits");
    allow_keys(m, "/faults/limits", limit_keys, scenario.faults.limits,
               "keep_quorum max_down stop_before_end");
    allow_keys(m, "/tuning", tuning_keys, scenario.tuning, "");
    if (!scenario.plant.empty() && !has_planted_bugs(scenario.system)) {
        refuse(m, "/plant", "a planted bug", "planted bugs are patches of the broker");
    }
}

}  // namespace

void check_own_name(Meaning& m, std::string_view name, const std::string& at) {
    bool const is_own = name.starts_with(fmt::format("{}.", system_of(m)));
    if (is_condition(name)) {
        return;  // check_conditions.cpp passes its name
    }
    if (std::ranges::contains(system_measurements(), name) && !is_own) {
        refuse(m, at, "the measurement " + json_quoted(name), "another system has it");
    } else if (std::ranges::contains(system_probes(), name) && !is_own) {
        refuse(m, at, "the probe " + json_quoted(name), "another system has it");
    } else if (m.scenario.system != nullptr && !is_own && !name.starts_with("judge.") &&
               !std::ranges::contains(events_of_systems(), name)) {
        refuse(m, at, "the event " + json_quoted(name),
               fmt::format("it has its own probes, and {}", fmt::join(events_of_systems(), ", ")));
    }
}

void check_system(Meaning& m) {
    const Scenario& scenario = m.scenario;
    if (scenario.system != nullptr) {
        check_own_cluster(m);
    }
    for (const TuningSpec::Knob& knob : scenario.tuning.knobs) {
        if (scenario.system == nullptr ? find_knob(knob.name) == nullptr
                                       : !knob.name.starts_with(scenario.system->name + ".")) {
            refuse(m, "/tuning/" + knob.name, "the knob " + json_quoted(knob.name),
                   "another system has it");
        }
    }
    for (const WrittenFault& fault : written_faults(m)) {
        check_own_fault(m, fault);
    }
    for (std::size_t i = 0; i < scenario.workload.steps.size(); ++i) {
        const StepSpec& step = scenario.workload.steps[i];
        std::string const at = pointer_to("/workload/steps", i);
        check_own_trigger(m, step.when.value_or(Trigger{}), at);
        check_own_target(m, step.via.value_or(Target{}), at + "/via");
    }
    for (const auto& [key, probes] : {std::pair{"/expect/reaches", &scenario.expect.reaches},
                                      std::pair{"/expect/sometimes", &scenario.expect.sometimes}}) {
        for (std::size_t i = 0; i < probes->size(); ++i) {
            check_own_name(m, (*probes)[i], pointer_to(key, i));
        }
    }
}

}  // namespace brokersim
