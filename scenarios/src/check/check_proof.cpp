// Finds scenarios that cannot fail: named properties that no fault can violate (SCN231), and faults
// that can never happen (SCN232).
#include "faults/fault_type.h"
#include "scenarios/src/check/meaning.h"
#include "scenarios/src/format/properties.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace brokersim {
namespace {

/// Whether acks=1 is used and every fault is a power loss of a quorum, which excuses every loss
/// (T09).
bool excuses_every_loss(Meaning& m) {
    const FaultSpec& faults = m.scenario.faults;
    bool const never_all =
        m.scenario.workload.acks.largest() == static_cast<int>(ProducerAcks::leader);
    std::int64_t const quorum = m.most_brokers() / 2 + 1;
    return never_all && !faults.swarm && faults.random.empty() && !faults.script.empty() &&
           std::all_of(faults.script.begin(), faults.script.end(), [&](const Element& element) {
               return element.kind->has(Trait::undoes) ||
                      (fault_text(element) == "crash.power" &&
                       fewest_matched(m, element.target) >= quorum);
           });
}

const PropertyRow* property_of(std::string_view name) {
    for (const PropertyRow& row : property_table()) {
        if (row.name == name || (row.ids.size() == 1 && row.ids.front() == name)) {
            return &row;
        }
    }
    return nullptr;
}

void check_threats(Meaning& m) {
    const ExpectSpec& expect = m.scenario.expect;
    if (expect.kind != ExpectSpec::Kind::holds || !m.good({"/faults", "/workload", "/cluster"})) {
        return;
    }
    for (std::size_t i = 0; i < expect.holds.size(); ++i) {
        // The groups `safety` and `liveness` are always allowed: every run makes their checks, even
        // a control run without faults.
        std::optional<std::string_view> const threats = threats_of(expect.holds[i]);
        std::string const at = pointer_to("/expect/holds", i);
        if (!threats || !m.good({at})) {
            continue;
        }
        const PropertyRow* const row = property_of(expect.holds[i]);
        std::string_view const name = row != nullptr ? row->name : expect.holds[i];
        if (!may_happen(m.scenario, [&](FaultKind kind) { return threatens(kind, *threats); })) {
            std::string message = fmt::format("no fault in this scenario can violate {}", name);
            std::string help = threats->empty() ? "add a fault, or write \"safety\""
                                                : fmt::format("add one of: {}", *threats);
            if (row != nullptr && m.scenario.cluster.image.empty()) {
                m.error(at, "SCN231", std::move(message), std::move(help));
            } else {
                // Only a warning, so that released scenarios stay valid: they may name one of
                // several rules of a property, or rely on cluster.image to put the property at
                // risk.
                m.findings.warn(m.span(at), at, "SCN108", std::move(message), std::move(help));
            }
        } else if (name == "no_lost_acks" && excuses_every_loss(m)) {
            m.error(
                at, "SCN231",
                "this cannot fail: with acks=1 a power loss of a quorum excuses every loss (T09)",
                "write \"acks\": \"all\", or let fewer brokers lose power");
        }
    }
}

/// Returns why a target can never match a broker, or "".
std::string why_unmatched(Meaning& m, const Target& target) {
    std::int64_t const most = m.most_brokers();
    const auto& topics = m.scenario.cluster.topics;
    bool const begins_single = std::ranges::all_of(topics, [](const TopicSpec& topic) {
        return topic.replication_factor && topic.replication_factor->largest() == 1;
    });
    bool const single = most == 1 || (begins_single && !may_happen(m.scenario, [](FaultKind kind) {
                                          return kind->has(Trait::moves_replicas);
                                      }));
    bool const follows = target.kind == TargetKind::follower ||
                         target.kind == TargetKind::followers ||
                         target.kind == TargetKind::lagging || target.kind == TargetKind::learner ||
                         target.kind == TargetKind::former_leader;
    if (follows && single) {
        return fmt::format("\"{}\" matches no broker: each partition has only one replica",
                           target.text);
    }
    if (target.kind == TargetKind::minority && most < 3) {
        return fmt::format("\"minority\" matches no broker in a cluster of {} broker{}", most,
                           most == 1 ? "" : "s");
    }
    return "";
}

std::int64_t most_messages(const WorkloadSpec& workload) {
    std::int64_t messages = workload.steps.empty() ? workload.messages.largest() : 0;
    for (const StepSpec& step : workload.steps) {
        messages += step.messages.largest();
    }
    return messages;
}

/// Returns why a kind has no effect in every cluster that this scenario can draw, or "".
std::string why_ineffective(Meaning& m, FaultKind kind, bool groups) {
    bool const between_brokers = kind->target == TargetUse::links && kind->has(Trait::needs_peers);
    if (m.most_brokers() == 1 && between_brokers) {
        return "a single broker has no peer to send messages to";
    }
    if (m.most_brokers() == 1 && kind->has(Trait::topology) && !groups) {
        return "a shape needs at least two brokers";
    }
    return "";
}

std::string why_never(Meaning& m, const Element& element) {
    std::string why = why_ineffective(m, element.kind, element.shape == Shape::groups);
    if (why.empty()) {
        why = why_unmatched(m, element.target);
    }
    const Trigger& trigger = element.trigger;
    std::string_view const event = trigger.event;
    bool const of_acks = event == "ack_sent" || event == "ack_all_sent" || event == "ack_one_sent";
    if (trigger.kind == Trigger::Kind::when && of_acks && m.good({"/workload"}) &&
        static_cast<std::int64_t>(trigger.nth) > most_messages(m.scenario.workload)) {
        why = fmt::format("there are only {} messages to acknowledge",
                          most_messages(m.scenario.workload));
    }
    return why;
}

/// Whether the limits refuse every fault of a kind that takes brokers down.
bool is_always_refused(Meaning& m, FaultKind kind) {
    const FaultLimits& limits = m.scenario.faults.limits;
    return kind->downs != Downs::none && ((limits.keep_quorum && m.most_brokers() < 3) ||
                                          (limits.max_down && *limits.max_down == 0));
}

bool waits_for_itself(const FaultSpec& faults, const RandomFault& fault) {
    bool const is_alone = !faults.swarm && faults.script.empty() && faults.random.size() == 1;
    return is_alone && !fault.events.empty() &&
           std::ranges::all_of(fault.events, [](std::string_view event) {
               return event.starts_with("fault_") || event == "node_down";
           });
}

std::string why_never_drawn(Meaning& m, const RandomFault& fault) {
    Duration const end =
        Duration{m.scenario.run.virtual_time.largest()} - m.scenario.faults.limits.stop_before_end;
    std::string why = why_ineffective(m, fault.kind, false);
    if (fault.enabled.parts_per_billion == 0 && !m.scenario.faults.swarm) {
        why = "\"enabled\" is 0, and faults.swarm is off";
    } else if (fault.enabled.parts_per_billion > 0 && !is_on(fault)) {
        why = "its probability is 0";
    } else if (fault.every && m.good({"/run/virtual_time"}) &&
               fault.every->smallest() >= end.nanoseconds()) {
        why = "the first one would come after the end of the run phase";
    } else if (fault.after && m.good({"/run/virtual_time"}) &&
               fault.after->smallest() >= end.nanoseconds()) {
        why = "its delay is longer than the time in which faults start";
    } else if (waits_for_itself(m.scenario.faults, fault)) {
        why = "only a fault causes the events that it waits for, and there is no other fault";
    } else if (is_always_refused(m, fault.kind)) {
        why = "the limits never allow it";
    } else if (!fault.targets.empty() && why.empty()) {
        bool const all = std::all_of(fault.targets.begin(), fault.targets.end(),
                                     [&](const Target& t) { return !why_unmatched(m, t).empty(); });
        why = all ? why_unmatched(m, fault.targets.front()) : "";
    }
    return why;
}

}  // namespace

void check_proof(Meaning& m) {
    check_threats(m);
    for (const WrittenFault& fault : written_faults(m)) {
        std::string const why = fault.random == nullptr      ? why_never(m, fault.element)
                                : m.good({"/faults/limits"}) ? why_never_drawn(m, *fault.random)
                                                             : "";
        if (!why.empty()) {
            fault.never(why);
        }
    }
}

}  // namespace brokersim
