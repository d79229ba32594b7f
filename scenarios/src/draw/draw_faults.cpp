// Draws the random faults of one kind as elements of the plan.
#include "faults/fault_type.h"
#include "scenarios/src/draw/draw_streams.h"
#include "scenarios/src/format/scalar.h"
#include "scenarios/src/format/targets.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

namespace brokersim {
namespace {

constexpr std::array work_in_flight = {ArmOn::write, ArmOn::sync, ArmOn::group_window};

Target default_target(const RandomFault& fault, const FaultPhase& phase) {
    switch (fault.kind->target) {
        case TargetUse::none:
        case TargetUse::links:
            return plain_target(TargetKind::all);
        case TargetUse::clients:
            return plain_target(TargetKind::clients);
        case TargetUse::members:
            return group_target(TargetKind::member, phase.groups.front().name);
        case TargetUse::brokers:
            break;
    }
    // The target of an administrative operation is the broker that joins or takes over, not the
    // source of the event.
    return plain_target(fault.events.empty() || fault.kind->has(Trait::asks_leader)
                            ? TargetKind::one
                            : TargetKind::source);
}

/// The random streams of one fault kind. They are separate so that a new key changes no other draw.
struct KindStreams {
    KindStreams(const Draws& draws, const std::string& at)
        : every{draws.stream(at + "/every")},
          lasts{draws.stream(at + "/for")},
          target{draws.stream(at + "/target")},
          topology{draws.stream(at + "/topology")},
          direction{draws.stream(at + "/direction")},
          arm{draws.stream(at + "/arm")},
          event{draws.stream(at + "/events")},
          after{draws.stream(at + "/after")} {}

    broker::Random every, lasts, target, topology, direction, arm, event, after;
};

/// Draws the trigger of a fault planned for the time `at`. The fault waits for an event only until
/// `next`, the time of the next fault: otherwise all faults that wait for a rare event would strike
/// at once.
Trigger draw_trigger(KindStreams& streams, const RandomFault& fault, Duration at, Duration next,
                     Duration end) {
    Trigger trigger;
    if (fault.events.empty()) {
        arm_or_place(streams.arm, fault.kind, at, trigger);
        trigger.not_after = trigger.kind == Trigger::Kind::arm ? fault.until : std::nullopt;
        return trigger;
    }
    trigger.kind = Trigger::Kind::when;
    trigger.event = fault.events[streams.event.below(fault.events.size())];
    trigger.not_before = at;
    if (fault.after) {
        trigger.after = Duration{fault.after->draw(streams.after)};
    }
    trigger.not_after = std::min(next, end - trigger.after) - Duration{1};
    return trigger;
}

}  // namespace

void arm_or_place(broker::Random& random, FaultKind kind, Duration at, Trigger& trigger) {
    trigger.at = at;
    Waits const waits = kind->waits;
    if (waits == Waits::always) {
        // A stall affects only a busy machine, so it waits for a write or sync in flight.
        trigger.kind = Trigger::Kind::arm;
        trigger.on = random.below(2) == 0 ? ArmOn::write : ArmOn::sync;
        return;
    }
    if (waits == Waits::no || random.below(10) == 0) {
        trigger.kind = Trigger::Kind::at;
        return;
    }
    trigger.kind = Trigger::Kind::arm;
    trigger.on = work_in_flight[random.below(work_in_flight.size())];
}

std::string drawn_id(FaultKind kind, std::size_t number) {
    return fmt::format("{}#{}", name_of(kind), number);
}

bool is_drawn_id(std::string_view id) {
    std::size_t const mark = id.find('#');
    return mark != std::string_view::npos && fault_kind_named(id.substr(0, mark)).has_value();
}

void set_field(Trigger& trigger, const DrawnField& field, std::int64_t value) {
    (field.path == "at"           ? trigger.at
     : field.path == "when/after" ? trigger.after
                                  : trigger.not_before) = Duration{value};
}

void set_field(Element& element, const DrawnField& field, std::int64_t value) {
    if (field.path.starts_with("args/")) {
        element.set(field.row.key, value);
    } else if (field.path == "for") {
        element.lasts = Duration{value};
    } else {
        set_field(element.trigger, field, value);
    }
}

void draw_random_fault(Draws& draws, const RandomFault& fault, const FaultPhase& phase,
                       std::vector<Element>& plan) {
    Duration const end = std::min(phase.end, fault.until.value_or(phase.end));
    std::string const at = "/faults/random/" + std::string{name_of(fault.kind)};
    broker::Random enabled = draws.stream(at + "/enabled");
    bool const on = enabled.chance(fault.enabled);
    if (fault.enabled.parts_per_billion < 1'000'000'000) {
        draws.remember(at + "/enabled", on ? "true" : "false");
    }
    if (!on || fault.from >= std::max(end, Duration{1})) {
        return;
    }
    KindStreams streams{draws, at};
    std::vector<broker::Random> arguments;
    for (const DrawnField& field : fault.drawn) {
        arguments.push_back(draws.stream(at + "/" + field.path));
    }
    auto const draw_arguments = [&](Element& element) {
        for (std::size_t i = 0; i < arguments.size(); ++i) {
            set_field(element, fault.drawn[i], fault.drawn[i].value.draw(arguments[i]));
        }
    };
    Element common = fault;
    common.scripted = false;
    common.target = fault.targets.empty() ? default_target(fault, phase) : fault.targets.front();
    if (fault.kind->placement == Placement::per_message) {
        Element element = common;
        element.id = drawn_id(fault.kind, 1);
        element.set(arg::probability, fault.probability);
        element.lasts =
            fault.length ? Duration{fault.length->draw(streams.lasts)} : end - fault.from;
        element.trigger.at = fault.from;
        draw_arguments(element);
        if (!fault.targets.empty()) {
            element.target = fault.targets[streams.target.below(fault.targets.size())];
        }
        plan.push_back(std::move(element));
        return;
    }
    if (!fault.every) {
        return;
    }
    auto const gap = [&] {
        return std::max(shortest_fault_gap, Duration{fault.every->draw(streams.every)});
    };
    Duration next = fault.from + gap();
    for (std::size_t number = 1; number <= faults_of_kind_at_most && next < end; ++number) {
        Duration const now = std::exchange(next, next + gap());
        Element element = common;
        element.id = drawn_id(fault.kind, number);
        element.trigger = draw_trigger(streams, fault, now, next, end);
        if (element.trigger.not_after.value_or(now) < now) {
            continue;  // the fault's delay would reach past the fault phase
        }
        if (fault.length) {
            element.lasts = Duration{fault.length->draw(streams.lasts)};
        }
        if (!fault.targets.empty()) {
            element.target = fault.targets[streams.target.below(fault.targets.size())];
        }
        if (!fault.shapes.empty()) {
            element.shape = fault.shapes[streams.topology.below(fault.shapes.size())];
        }
        if (fault.any_direction) {
            element.direction = static_cast<Direction>(streams.direction.below(3));
        }
        draw_arguments(element);
        plan.push_back(std::move(element));
    }
}

}  // namespace brokersim
