// Checks scripts, random faults and limits: unknown ids, missing brokers, faults that come too late
// or wait for each other.
#include "faults/fault_type.h"
#include "files/suggest.h"
#include "scenarios/src/check/meaning.h"
#include "scenarios/src/format/scalar.h"
#include "scenarios/src/format/targets.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <span>

namespace brokersim {
namespace {

/// Whether the number of brokers can be odd: checks the values of a choice, and otherwise the
/// bounds.
bool can_be_odd(const Distribution& brokers) {
    if (brokers.kind() == Distribution::Kind::choice) {
        return std::any_of(brokers.values().begin(), brokers.values().end(),
                           [](std::int64_t n) { return n % 2 != 0; });
    }
    return brokers.smallest() != brokers.largest() || brokers.smallest() % 2 != 0;
}

const Element* fault(Meaning& m, std::string_view id) {
    for (const Element& element : m.scenario.faults.script) {
        if (element.id == id) {
            return &element;
        }
    }
    return nullptr;
}

/// Whether the events that a fault waits for happen on a broker; the target `source` needs one.
enum class HasSource : bool { no, yes };

HasSource source_of(std::span<const std::string> events) {
    bool const has = !events.empty() && std::ranges::find(events, "step_done") == events.end();
    return has ? HasSource::yes : HasSource::no;
}

void check_target(Meaning& m, const Target& target, const std::string& at,
                  HasSource has_source = HasSource::no) {
    check_target_exists(m, target, at);
    if (target.kind == TargetKind::source && has_source == HasSource::no) {
        m.error(
            at, "SCN224",
            R"("source" is only the target of a fault that waits for an event of a broker)",
            R"(write it as "target" of a fault with "when" or "events", or name another broker)");
    }
    if (target.kind == TargetKind::same) {
        check_fault_id(m, target.id, at);
    }
    for (const Target& part : target.parts) {
        check_target(m, part, at, has_source);
    }
}

/// Reports a fault that waits for itself, directly or through others: it can never happen.
void check_waits(Meaning& m, const Element& first, const std::string& at) {
    const Element* next = &first;
    for (std::size_t steps = 0; steps <= m.scenario.faults.script.size(); ++steps) {
        std::string_view const of =
            next->target.kind == TargetKind::same && next->trigger.of.empty()
                ? std::string_view{next->target.id}
                : std::string_view{next->trigger.of};
        next = of.empty() ? nullptr : fault(m, of);
        if (next == nullptr) {
            return;
        }
        if (next == &first) {
            m.error(at, "SCN223", fmt::format("fault {} waits for itself", json_quoted(first.id)));
            return;
        }
    }
}

void check_shape(Meaning& m, Shape shape, const std::string& at) {
    std::int64_t const least = shape == Shape::bridge ? 3 : shape == Shape::majorities_ring ? 5 : 0;
    if (m.good({"/cluster/brokers"}) && m.fewest_brokers() < least) {
        m.error(at, "SCN220", fmt::format("{} needs {} brokers", name_of(shape), least), "",
                "/cluster/brokers");
    }
    if (shape == Shape::zone) {
        check_zone_target(m, plain_target(TargetKind::zone), at);
    }
    if (shape == Shape::halves && m.good({"/cluster/brokers"}) &&
        can_be_odd(m.scenario.cluster.brokers)) {
        m.error(at, "SCN220", "halves need an even number of brokers", "", "/cluster/brokers");
    }
}

void check_groups(Meaning& m, const Element& element, const std::string& at) {
    if (element.shape != Shape::groups) {
        return;
    }
    std::vector<std::string> seen;
    std::int64_t nodes = 0;
    bool rest = false;
    bool members = false;
    for (std::size_t i = 0; i < element.groups.size(); ++i) {
        for (std::size_t j = 0; j < element.groups[i].size(); ++j) {
            const Target& target = element.groups[i][j];
            std::string const pointer = pointer_to(pointer_to(at, i), j);
            check_target(m, target, pointer);
            if (contains(seen, target.text)) {
                m.error(pointer, "SCN219", fmt::format("\"{}\" is in two groups", target.text));
            }
            seen.push_back(target.text);
            nodes += target.kind == TargetKind::node ? 1 : 0;
            rest = rest || target.kind == TargetKind::rest || target.kind == TargetKind::all;
            // Zones may be cut from each other while a third one reaches both.
            members = members || names_members(target) || target.kind == TargetKind::zone;
        }
    }
    if (members || !element.kind->has(Trait::topology)) {
        return;  // a member may be cut off from some brokers, or from all of them
    }
    if (contains(seen, "all") && seen.size() > 1 &&
        !(seen.size() == 2 && contains(seen, "clients"))) {
        m.error(at, "SCN219", "\"all\" leaves no broker for another group");
    } else if (!rest && m.good({"/cluster/brokers", at}) &&
               nodes < m.scenario.cluster.brokers.largest()) {
        m.error(at, "SCN219", "the groups do not contain every broker", "add the group [\"rest\"]");
    }
}

void check_scripted(Meaning& m, const ScriptElement& element, const std::string& at) {
    check_trigger(m, element.trigger, element.drawn, at);
    bool const waits = element.trigger.kind == Trigger::Kind::when;
    if (m.good({at + "/when"})) {
        check_target(m, element.target, at + "/target",
                     waits ? source_of({&element.trigger.event, 1}) : HasSource::no);
    }
    if (m.good({at + "/topology"})) {
        check_groups(m, element, at + "/topology");
        check_shape(m, element.shape, at + "/topology");
    }
    if (m.good({at})) {
        check_waits(m, element, at);
    }
}

void check_random(Meaning& m, const RandomFault& random, const std::string& at) {
    for (std::size_t i = 0; i < random.targets.size(); ++i) {
        std::string const target = at + "/target";
        check_target(m, random.targets[i],
                     random.targets.size() > 1 ? pointer_to(target, i) : target,
                     source_of(random.events));
    }
    if (contains(random.events, "step_done")) {
        m.error(at + "/events", "SCN224", R"(event "step_done" does not belong to a broker)",
                R"(write the fault in faults.script, with "when")");
    }
    for (const std::string& event : random.events) {
        check_awaited_condition(m, event, at + "/events");
    }
    if (m.good({at + "/topology"})) {
        check_groups(m, random, at + "/topology");
    }
    if (Duration const end{m.scenario.run.virtual_time.largest()};
        m.good({"/run/virtual_time"}) && random.from >= std::min(end, random.until.value_or(end))) {
        m.error(at + "/from", "SCN205", "the window begins after it or the run phase has ended");
    }
    for (Shape const shape : random.shapes) {
        check_shape(m, shape, at + "/topology");
    }
}

/// Reports a scripted fault that faults.limits never allows. With may_miss, the scenario accepts
/// that a fault is refused.
void check_limits(Meaning& m, const Element& element, const std::string& at) {
    const FaultLimits& limits = m.scenario.faults.limits;
    const FaultType& kind = *element.kind;
    bool const is_strict = limits.budget == Budget::strict;
    if (kind.has(Trait::beyond_budget) && is_strict && m.good({at, "/faults/limits"})) {
        m.error(at + "/do", "SCN225",
                fmt::format("{} always exceeds what a correct broker survives", kind.name),
                R"(write "limits": {"budget": "beyond"})");
    }
    if (element.may_miss || kind.downs != Downs::all ||
        !m.good({"/cluster/brokers", at, "/faults/limits"})) {
        return;
    }
    std::int64_t const struck =
        kind.target == TargetUse::none ? m.fewest_brokers() : fewest_matched(m, element.target);
    bool const strikes_all =
        element.target.kind == TargetKind::all || (struck > 0 && m.most_brokers() == 1);
    auto const refuse = [&](const std::string& why) {
        m.error(at + "/target", "SCN221",
                fmt::format("{} on \"{}\" {}", kind.name, element.target.text, why));
    };
    if (kind.has(Trait::damage) && !kind.has(Trait::spares_media) && strikes_all && is_strict) {
        m.error(at + "/target", "SCN225",
                fmt::format("{} on every broker leaves no intact replica", kind.name),
                R"(write "limits": {"budget": "beyond"}, or leave a quorum alone)");
    } else if (kind.has(Trait::damage) && limits.max_damaged && struck > *limits.max_damaged) {
        refuse(
            fmt::format("damages {} brokers, but max_damaged is {}", struck, *limits.max_damaged));
    } else if (limits.keep_quorum && struck > (m.fewest_brokers() - 1) / 2) {
        refuse("takes the quorum down, but keep_quorum is set");
    } else if (limits.max_down && struck > *limits.max_down) {
        refuse(fmt::format("takes {} brokers down, but max_down is {}", struck, *limits.max_down));
    }
}

}  // namespace

void check_fault_id(Meaning& m, const std::string& id, const std::string& at) {
    if (fault(m, id) != nullptr) {
        return;
    }
    std::vector<Candidate> candidates;
    for (const Element& element : m.scenario.faults.script) {
        candidates.push_back({element.id});
    }
    std::optional<std::string> const near = nearest(id, candidates);
    m.error(at, "SCN223", fmt::format("no fault has the id {}", json_quoted(id)),
            near ? fmt::format("did you mean \"{}\"?", *near) : "");
    m.correct(at, id, near.value_or(id));
}

void check_target_exists(Meaning& m, const Target& target, const std::string& at) {
    if (target.kind == TargetKind::node && m.good({"/cluster/brokers"}) &&
        target.number > m.fewest_brokers()) {
        m.error(at, "SCN204",
                fmt::format("{} does not exist in the smallest cluster this scenario can draw ({})",
                            target.text, m.fewest_brokers()),
                "", "/cluster/brokers");
    }
    const Distribution& clients =
        target.consumer ? m.scenario.workload.consumers : m.scenario.workload.producers;
    if (target.kind == TargetKind::client && m.good({"/workload"}) &&
        target.number > clients.smallest()) {
        m.error(at, "SCN204",
                fmt::format("{} does not exist: this scenario may have only {}", target.text,
                            clients.smallest()));
    }
    if (target.kind == TargetKind::zone) {
        return check_zone_target(m, target, at);
    }
    check_group_target(m, target, at);
}

void check_trigger(Meaning& m, const Trigger& trigger, const std::vector<DrawnField>& drawn,
                   const std::string& at) {
    Duration const end{m.scenario.run.virtual_time.smallest()};
    bool const timed = m.good({"/run/virtual_time"});
    auto const late = [&](Duration when, const std::string& pointer) {
        if (timed && when >= end) {
            m.error(
                pointer, "SCN205",
                fmt::format("{} is not before the end of the run phase ({})",
                            write_duration(when.nanoseconds()), write_duration(end.nanoseconds())));
        }
    };
    late(trigger.at, at + "/at");
    for (const DrawnField& field : drawn) {
        if (field.path == "at" || field.path == "when/not_before") {
            late(Duration{field.value.largest()}, at + "/" + field.path);
        }
    }
    if (trigger.kind != Trigger::Kind::when) {
        return;
    }
    late(trigger.not_before, at + "/when/not_before");
    check_group_event(m, trigger.event, at + "/when/event");
    check_awaited_condition(m, trigger.event, at + "/when/event");
    check_offsets_partition(m, trigger.partition_text, at + "/when/partition");
    if (trigger.not_after && *trigger.not_after < trigger.not_before) {
        m.error(at + "/when/not_after", "SCN206",
                "not_after is before not_before, so no event counts");
    }
    if (trigger.target) {
        check_target(m, *trigger.target, at + "/when/target");
        if (trigger.event == "step_done") {
            m.error(at + "/when/target", "SCN224",
                    "event \"step_done\" does not belong to a broker", "remove the target");
        } else if (names_clients(*trigger.target)) {
            m.findings.warn(m.span(at + "/when/target"), at + "/when/target", "SCN109",
                            "this never fires: events belong to brokers, not to clients",
                            "remove the target");
        }
    }
    if (!trigger.of.empty()) {
        const std::vector<StepSpec>& steps = m.scenario.workload.steps;
        if (trigger.event == "step_done") {
            bool const known = std::any_of(steps.begin(), steps.end(), [&](const StepSpec& step) {
                return step.id == trigger.of;
            });
            if (!known) {
                m.error(at + "/when/id", "SCN223",
                        fmt::format("no step has the id {}", json_quoted(trigger.of)));
            }
        } else if (trigger.event != "fault_started" && trigger.event != "fault_ended") {
            m.error(at + "/when/id", "SCN224",
                    fmt::format("event \"{}\" does not belong to a fault or step", trigger.event),
                    "remove the id");
        } else {
            check_fault_id(m, trigger.of, at + "/when/id");
        }
    }
}

void check_ids(Meaning& m) {
    std::set<std::string> ids;
    auto const take = [&](const std::string& id, const std::string& at) {
        if (!id.empty() && !ids.insert(id).second) {
            m.error(at, "SCN223", fmt::format("id {} is used twice", json_quoted(id)));
        }
    };
    for (std::size_t i = 0; i < m.scenario.workload.steps.size(); ++i) {
        take(m.scenario.workload.steps[i].id, pointer_to("/workload/steps", i) + "/id");
    }
    for (std::size_t i = 0; i < m.scenario.faults.script.size(); ++i) {
        take(m.scenario.faults.script[i].id, pointer_to("/faults/script", i) + "/id");
    }
}

std::int64_t fewest_matched(Meaning& m, const Target& target) {
    std::int64_t const n = m.fewest_brokers();
    switch (target.kind) {
        case TargetKind::all:
            return n;
        case TargetKind::majority:
            return n / 2 + 1;
        case TargetKind::minority:
            return (n - 1) / 2;
        case TargetKind::node:
        case TargetKind::one:
        case TargetKind::leader:
        case TargetKind::follower:
        case TargetKind::candidate:
        case TargetKind::learner:
        case TargetKind::lagging:
        case TargetKind::tiebreaker:
        case TargetKind::former_leader:
        case TargetKind::coordinator:
        case TargetKind::source:
            return 1;
        case TargetKind::minority_third:
            return std::max<std::int64_t>(n / 3, 1);
        case TargetKind::list:
            return std::ranges::count(target.parts, TargetKind::node, &Target::kind);
        case TargetKind::zone:
        case TargetKind::followers:
        case TargetKind::voters:
        case TargetKind::clients:
        case TargetKind::client:
        case TargetKind::member:
        case TargetKind::members:
        case TargetKind::same:
        case TargetKind::rest:
            break;
    }
    return 0;
}

void check_faults(Meaning& m) {
    Duration const end{m.scenario.run.virtual_time.smallest()};
    if (m.good({"/run/virtual_time", "/faults/limits"}) &&
        m.scenario.faults.limits.stop_before_end >= end) {
        m.error("/faults/limits/stop_before_end", "SCN222",
                "stop_before_end is as long as the run phase, so no fault can happen");
    }
    for (const WrittenFault& written : written_faults(m)) {
        if (written.random != nullptr) {
            check_random(m, *written.random, written.at);
        } else {
            check_scripted(m, written.element, written.at);
            check_limits(m, written.element, written.at);
        }
    }
}

}  // namespace brokersim
