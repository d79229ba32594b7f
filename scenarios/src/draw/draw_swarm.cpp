// Swarm: each seed draws which classes of faults it has, how severe they are, and when they happen.
//
// 5 % of the seeds have no fault (control), 10 % exactly one class (so that a failure has one
// cause), 10 % all classes; in all others each class has its own probability. Times are in T_e, the
// longest election timeout. Quiet windows of 3-10 T_e alternate with chaos windows of 5-20 T_e, and
// faults start only in chaos windows, so that the run also shows how the cluster recovers. One in
// ten outages and network partitions lasts 20-100 T_e. An enabled class happens at least once,
// however rare it is, and its preconditions are drawn with it: a broker outside the partition that
// can join, or a learner to promote.
//
// A SwarmStyle can focus a seed on a few classes that strike often, or at rare probes. Bugs that
// need the same two faults in a short time hardly show among twenty classes.
#include "faults/kinds.h"
#include "scenarios/src/draw/draw_streams.h"
#include "scenarios/src/draw/swarm_classes.h"
#include "scenarios/src/format/scalar.h"
#include "scenarios/src/format/systems.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <utility>

namespace brokersim {
namespace {

constexpr std::size_t drawn_at_most = 1'000;

Duration tenths(Duration timeout, std::int64_t tenths_of_it) {
    return timeout * tenths_of_it / 10;
}

bool fits(const FaultPhase& phase, FaultKind kind) {
    using enum FaultKind;
    constexpr std::array between_nodes = {partition, drop,      duplicate, reorder,
                                          clog,      bandwidth, flap,      start_order};
    return phase.system == nullptr ||
           (why_unfit(*phase.system, kind).empty() &&
            (phase.brokers > 1 || !std::ranges::contains(between_nodes, kind)));
}

/// Draws the chaos windows: the periods of the run phase in which faults occur. Quiet periods lie
/// before, between and sometimes after them.
std::vector<Window> draw_windows(Draws& draws, const FaultPhase& phase) {
    broker::Random random = draws.stream("/faults/swarm/windows");
    std::vector<Window> windows;
    // Half of the runs start with faults at once, because faults in a young cluster matter, too.
    bool chaos = random.below(2) == 0;
    for (Duration at; at < phase.end && windows.size() < drawn_at_most;) {
        Duration const shortest = tenths(phase.timeout, chaos ? 50 : 30);
        Duration const longest = tenths(phase.timeout, chaos ? 200 : 100);
        Duration const end = std::min(phase.end, at + random.between(shortest, longest));
        if (chaos) {
            windows.push_back({at, end});
        }
        at = end;
        chaos = !chaos;
    }
    if (windows.empty()) {
        windows.push_back({Duration{}, phase.end});
    }
    return windows;
}

/// Draws which fault classes this seed enables.
std::vector<bool> draw_classes(Draws& draws) {
    broker::Random mode = draws.stream("/faults/swarm/mode");
    std::uint64_t const percent = mode.below(100);
    std::span<const SwarmClass> const classes = swarm_classes();
    std::uint64_t const only = mode.below(classes.size());
    std::vector<bool> on;
    for (std::size_t i = 0; i < classes.size(); ++i) {
        std::string const at = fmt::format("/faults/swarm/{}/on", name_of(classes[i].kind));
        broker::Random random = draws.stream(at);
        bool const by_chance = random.below(100) < classes[i].on_percent;
        bool chosen = by_chance;
        if (percent < 5) {
            chosen = false;
        } else if (percent < 15) {
            chosen = i == only;
        } else if (percent < 25) {
            chosen = true;
        }
        on.push_back(chosen);
    }
    draws.remember("/faults/swarm/mode", percent < 5    ? "control"
                                         : percent < 15 ? "one class"
                                         : percent < 25 ? "all classes"
                                                        : "by chance");
    return on;
}

/// Draws `count` classes by their probabilities. Crashes and network partitions keep their own,
/// because most bugs need one of them to do harm.
std::vector<bool> draw_few_classes(Draws& draws, std::int64_t count, const FaultPhase& phase) {
    std::span<const SwarmClass> const classes = swarm_classes();
    std::vector<bool> on(classes.size());
    std::vector<std::size_t> urn;
    broker::Random random = draws.stream("/faults/swarm/few");
    for (std::size_t i = 0; i < classes.size(); ++i) {
        if (classes[i].kind == FaultKind::crash || classes[i].kind == FaultKind::partition) {
            on[i] = random.below(100) < classes[i].on_percent;
        } else if (fits(phase, classes[i].kind)) {
            urn.insert(urn.end(), classes[i].on_percent, i);
        }
    }
    for (std::int64_t n = 0; n < count && !urn.empty(); ++n) {
        // A stream for each, so that a variation can replace one class.
        broker::Random own = draws.stream(fmt::format("/faults/swarm/few/{}", n));
        std::size_t const chosen = urn[own.below(urn.size())];
        on[chosen] = true;
        std::erase(urn, chosen);
    }
    return on;
}

struct ClassStreams {
    ClassStreams(const Draws& draws, const std::string& at)
        : intensity{draws.stream(at + "/intensity")},
          every{draws.stream(at + "/every")},
          lasts{draws.stream(at + "/for")},
          target{draws.stream(at + "/target")},
          detail{draws.stream(at + "/detail")},
          arm{draws.stream(at + "/arm")},
          once{draws.stream(at + "/once")},
          members{draws.stream(at + "/members")},
          links{draws.stream(at + "/links")},
          only{draws.stream(at + "/only")},
          shape{draws.stream(at + "/shape")},
          role{draws.stream(at + "/role")},
          absence{draws.stream(at + "/absence")},
          work{draws.stream(at + "/work")},
          style{draws.stream(at + "/style")} {}

    broker::Random intensity, every, lasts, target, detail, arm, once, members, links, only, shape,
        role, absence, work, style;
};

Target word(TargetKind kind, std::string_view text) {
    return {.kind = kind, .text = std::string{text}};
}

Target role(TargetKind kind, std::string_view name, std::size_t partition,
            const FaultPhase& phase) {
    Target target = word(kind, fmt::format("{}({})", name, phase.partitions[partition]));
    target.partition = static_cast<std::uint32_t>(partition);
    return target;
}

/// Draws a target: usually one broker, often a leader, sometimes several brokers, and rarely all at
/// once. percents: 100 allows all of these targets; 75 allows only single brokers.
Target draw_brokers(broker::Random& random, const FaultPhase& phase, std::uint64_t percents) {
    std::uint64_t const percent = random.below(percents);
    std::size_t const partition = random.below(phase.partitions.size());
    if (percent < 40) {
        return word(TargetKind::one, "one");
    }
    if (percent < 65) {
        return role(TargetKind::leader, "leader", partition, phase);
    }
    if (percent < 75) {
        return role(TargetKind::follower, "follower", partition, phase);
    }
    if (percent < 87) {
        return word(TargetKind::minority, "minority");
    }
    return percent < 94 ? word(TargetKind::majority, "majority") : word(TargetKind::all, "all");
}

/// Half of the link faults affect only the links of one broker.
void draw_links(ClassStreams& streams, const FaultPhase& phase, Element& element) {
    constexpr std::uint64_t one_broker = 75;
    element.target = streams.links.below(2) == 0 ? draw_brokers(streams.links, phase, one_broker)
                                                 : word(TargetKind::all, "all");
}

/// One in four message faults affects only one or two kinds of messages.
void draw_message_kinds(ClassStreams& streams, Element& element) {
    std::uint32_t const struck = words_struck_by(element.kind);
    if (struck == 0 || streams.only.below(4) != 0) {
        return;
    }
    for (int i = 0; i < 2; ++i) {
        std::uint32_t const bit = 1U << streams.only.below(message_words.size());
        element.only |= bit & struck;
    }
}

/// One in four network partitions gets a shape that needs a larger cluster or rarely causes a
/// failure.
void draw_rare_shape(ClassStreams& streams, const FaultPhase& phase, Element& element) {
    constexpr std::uint32_t ring_needs = 5;
    constexpr std::uint32_t bridge_needs = 3;
    constexpr std::array shapes = {Shape::minority_third, Shape::bridge, Shape::majorities_ring};
    std::size_t const possible = phase.brokers >= ring_needs     ? 3
                                 : phase.brokers >= bridge_needs ? 2
                                                                 : 1;
    if (phase.brokers > 1 && streams.shape.below(4) == 0) {
        element.shape = shapes[streams.shape.below(possible)];
    }
}

/// One in eight faults targets a candidate, a lagging follower, a learner, the former leader, or
/// the broker that completed the last commit.
void draw_rare_role(ClassStreams& streams, const FaultPhase& phase, Element& element) {
    constexpr std::array roles = {
        std::pair{TargetKind::candidate, "candidate"}, std::pair{TargetKind::lagging, "lagging"},
        std::pair{TargetKind::tiebreaker, "tiebreaker"}, std::pair{TargetKind::learner, "learner"},
        std::pair{TargetKind::former_leader, "former_leader"}};
    if (phase.brokers > 1 && streams.role.below(8) == 0) {
        const auto& [kind, name] = roles[streams.role.below(roles.size())];
        std::size_t const partition = streams.role.below(phase.partitions.size());
        element.target = role(kind, name, partition, phase);
    }
}

/// Makes a third of the faults that wait for disk I/O wait for other work, such as a snapshot. Only
/// faults on any one broker (target `one`) can wait for recovery or shutdown, because a broker has
/// no Raft role then.
void draw_work(ClassStreams& streams, Element& element) {
    constexpr std::array works = {ArmOn::unsent_ack, ArmOn::replication, ArmOn::queued_request,
                                  ArmOn::snapshot,   ArmOn::recovery,    ArmOn::shutdown};
    bool const waits =
        rules_of(element.kind).waits == Waits::mostly && element.trigger.kind == Trigger::Kind::arm;
    if (waits && streams.work.below(3) == 0) {
        bool const any_broker = element.target.kind == TargetKind::one;
        element.trigger.on =
            works[streams.work.below(any_broker ? works.size() : works.size() - 2)];
    }
}

/// Draws the probability and delay of a message fault, both log-uniform. Such a fault lasts a whole
/// chaos window.
void draw_message_class(ClassStreams& streams, FaultKind kind, const FaultPhase& phase,
                        Element& element) {
    std::int64_t const parts = streams.intensity.log_uniform(1'000'000, 100'000'000);
    std::int64_t const slowest = std::max<std::int64_t>(2'000'000, phase.timeout.nanoseconds() / 2);
    Duration const by{streams.detail.log_uniform(1'000'000, slowest)};
    if (kind != FaultKind::delay) {
        element.probability.parts_per_billion = static_cast<std::uint32_t>(parts);
    }
    if (kind == FaultKind::delay || kind == FaultKind::reorder) {
        element.by = by;
    }
}

/// Draws the duration of one fault of the class `row`.
Duration draw_length(ClassStreams& streams, const SwarmClass& row, const FaultPhase& phase) {
    Duration const usual = streams.lasts.between(tenths(phase.timeout, row.shortest),
                                                 tenths(phase.timeout, row.longest));
    Duration const outage =
        streams.lasts.between(tenths(phase.timeout, 200), tenths(phase.timeout, 1'000));
    bool const is_outage = streams.lasts.below(10) == 0;
    return row.long_outages && is_outage ? outage : usual;
}

void draw_details(ClassStreams& streams, const SwarmClass& row, const FaultPhase& phase,
                  Element& element) {
    const KindRules& rules = rules_of(row.kind);
    if (is_administration(row.kind)) {
        // The broker is drawn when the fault fires, from those that are eligible then.
        element.target = word(TargetKind::one, "one");
        if (rules.target != TargetUse::brokers) {
            element.target = word(TargetKind::all, "all");
        }
    } else if (rules.target == TargetUse::brokers) {
        // Disk damage strikes only one broker: the fault budget allows few damaged disks at once.
        constexpr std::uint64_t any_number = 100;
        constexpr std::uint64_t one_broker = 75;
        element.target =
            draw_brokers(streams.target, phase, is_damage(row.kind) ? one_broker : any_number);
        if (!is_damage(row.kind)) {
            draw_rare_role(streams, phase, element);
        }
    } else if (rules.target == TargetUse::clients) {
        element.target = word(TargetKind::clients, "clients");
    } else if (rules.target == TargetUse::links) {
        draw_links(streams, phase, element);
    } else {
        element.target = word(TargetKind::all, "all");
    }
    if (rules.lasts) {
        element.lasts = draw_length(streams, row, phase);
    }
    if (row.arguments != nullptr) {
        row.arguments(streams.detail, phase, element);
    }
    if (rules.topology) {
        draw_rare_shape(streams, phase, element);
    }
    draw_message_kinds(streams, element);
    draw_work(streams, element);
}

/// Draws the partition of an administrative operation, sets it in `element`, and returns its id.
std::size_t draw_partition(broker::Random& random, const FaultPhase& phase, Element& element) {
    bool const spares_offsets = element.kind == FaultKind::delete_records && !phase.groups.empty();
    std::size_t const partition = random.below(phase.partitions.size() - (spares_offsets ? 1 : 0));
    element.partition = static_cast<std::uint32_t>(partition);
    element.partition_text = phase.partitions[partition];
    return partition;
}

/// Returns a fault that prepares for `element` and fires the duration `before` ahead of it. what:
/// the suffix of the new fault's id.
Element fault_before(FaultKind kind, std::string_view what, const Element& element,
                     Duration before) {
    Element fault;
    fault.kind = kind;
    fault.scripted = false;
    fault.id = fmt::format("{}.{}", element.id, what);
    fault.trigger.at = std::max(Duration{}, element.trigger.at - before);
    return fault;
}

/// Returns a membership change of the same partition just before `element`. The change is still in
/// progress when `element` fires, so `element` retries until the change is done.
Element change_before(FaultKind kind, std::string_view what, const Element& element,
                      Duration before) {
    Element change = fault_before(kind, what, element, before);
    change.target = word(TargetKind::one, "one");
    change.partition = element.partition;
    change.partition_text = element.partition_text;
    return change;
}

/// Adds the membership changes that must precede `element`: no broker can join a partition that all
/// brokers hold, and only a learner can be promoted.
void draw_members(ClassStreams& streams, const FaultPhase& phase, Element& element,
                  std::vector<Element>& plan) {
    bool const joins =
        element.kind == FaultKind::add_voter || element.kind == FaultKind::add_learner ||
        element.kind == FaultKind::replace_voter || element.kind == FaultKind::promote;
    if (!joins || phase.brokers < 2) {
        return;
    }
    std::size_t const partition = draw_partition(streams.members, phase, element);
    Duration const step =
        streams.members.between(tenths(phase.timeout, 2), tenths(phase.timeout, 20));
    bool const promotes = element.kind == FaultKind::promote;
    if (phase.replicas[partition] >= phase.brokers) {
        plan.push_back(
            change_before(FaultKind::remove_voter, "room", element, promotes ? step * 2 : step));
    }
    if (promotes) {
        plan.push_back(change_before(FaultKind::add_learner, "learner", element, step));
    }
}

/// Isolates the leader before two in three leadership transfers and record deletions. The old
/// leader returns with entries that no other broker has, and then either finds records deleted or
/// gets the leadership back.
void draw_isolated_leader(ClassStreams& streams, const FaultPhase& phase, Element& element,
                          std::vector<Element>& plan) {
    bool const again = element.kind == FaultKind::transfer_leader;
    if ((!again && element.kind != FaultKind::delete_records) || phase.brokers < 3 ||
        streams.absence.below(3) == 0) {
        return;
    }
    std::size_t const partition = draw_partition(streams.absence, phase, element);
    Duration const before =
        streams.absence.between(tenths(phase.timeout, 25), tenths(phase.timeout, 60));
    Duration const rest =
        streams.absence.between(tenths(phase.timeout, 2), tenths(phase.timeout, 20));
    Element away = fault_before(FaultKind::partition, "absence", element, before);
    away.target = word(TargetKind::all, "all");
    away.lasts = again ? before - rest : before + rest;
    away.groups = {{role(TargetKind::leader, "leader", partition, phase)},
                   {word(TargetKind::rest, "rest")}};
    if (streams.absence.below(4) != 0) {
        away.groups.front().push_back(word(TargetKind::clients, "clients"));
    }
    plan.push_back(std::move(away));
    if (again) {
        element.target = role(TargetKind::former_leader, "former_leader", partition, phase);
    }
}

/// A swarm never deletes the only topic: it creates another one first.
void draw_other_topic(ClassStreams& streams, const FaultPhase& phase, const Element& element,
                      std::vector<Element>& plan) {
    if (element.kind == FaultKind::delete_topic) {
        Duration const step =
            streams.members.between(tenths(phase.timeout, 5), tenths(phase.timeout, 30));
        plan.push_back(change_before(FaultKind::create_topic, "other", element, step));
    }
}

/// Makes `element` wait for a rare probe until `next`, and strike at that broker if it may.
void aim_at_rare_probe(broker::Random& random, Duration next, const FaultPhase& phase,
                       Element& element) {
    Duration const after{random.log_uniform(10'000, 20'000'000)};
    Trigger trigger{.kind = Trigger::Kind::when,
                    .event = std::string{rare_probe_event},
                    .nth = static_cast<std::uint64_t>(random.log_uniform(1, 8)),
                    .after = after,
                    .not_before = element.trigger.at,
                    .not_after = std::min(next, phase.end - after) - Duration{1}};
    if (trigger.not_after < trigger.not_before) {
        return;
    }
    element.trigger = std::move(trigger);
    if (element.target.kind == TargetKind::one && !is_administration(element.kind)) {
        element.target = word(TargetKind::source, "source");
    }
}

/// Draws a class of faults that act on single messages, each for a whole window.
void draw_lasting_class(Draws& draws, const SwarmClass& row, const std::vector<Window>& windows,
                        const FaultPhase& phase, std::vector<Element>& plan) {
    std::string const at = "/faults/swarm/" + std::string{name_of(row.kind)};
    ClassStreams streams{draws, at};
    Element common;
    common.kind = row.kind;
    common.scripted = false;
    draw_message_class(streams, row.kind, phase, common);
    draws.remember(at, row.kind == FaultKind::delay
                           ? write_duration(common.by.nanoseconds())
                           : write_probability(common.probability.parts_per_billion));
    std::size_t number = 0;
    for (const Window& window : windows) {
        Element element = common;
        element.id = drawn_id(row.kind, ++number);
        element.trigger.at = window.begin;
        element.lasts = window.end - window.begin;
        draw_links(streams, phase, element);
        draw_message_kinds(streams, element);
        plan.push_back(std::move(element));
    }
}

/// Draws the start times of a class: at least one.
std::vector<Duration> draw_times(ClassStreams& streams, Duration mean,
                                 const std::vector<Window>& windows) {
    std::vector<Duration> times;
    for (const Window& window : windows) {
        Duration now = window.begin;
        while (times.size() < drawn_at_most) {
            now += Duration{1'000'000 +
                            streams.every.exponential(mean.nanoseconds(), mean.nanoseconds() * 10)};
            if (now >= window.end) {
                break;
            }
            times.push_back(now);
        }
    }
    if (times.empty()) {
        // In the first half of a window, because the effects take time.
        const Window& window = windows[streams.once.below(windows.size())];
        Duration const span = (window.end - window.begin) / 2;
        times.push_back(window.begin + streams.once.between(Duration{}, span));
    }
    return times;
}

void draw_class(Draws& draws, const SwarmClass& row, const SwarmStyle& style,
                const std::vector<Window>& windows, const FaultPhase& phase,
                std::vector<Element>& plan) {
    std::string const at = "/faults/swarm/" + std::string{name_of(row.kind)};
    ClassStreams streams{draws, at};
    std::int64_t const pace =
        style.pace > 100 ? streams.style.log_uniform(100, style.pace) : style.pace;
    bool const is_aimed = std::cmp_less(streams.style.below(100), style.aimed);
    // The mean gap is log-uniform between half and twice the value in the table of classes.
    Duration const mean =
        tenths(phase.timeout, row.every) * streams.intensity.log_uniform(50, 200) / pace;
    draws.remember(at + "/every", write_duration(mean.nanoseconds()));
    std::vector<Duration> const times = draw_times(streams, mean, windows);
    for (std::size_t i = 0; i < times.size(); ++i) {
        Element element;
        element.kind = row.kind;
        element.scripted = false;
        element.id = drawn_id(row.kind, i + 1);
        arm_or_place(streams.arm, row.kind, times[i], element.trigger);
        draw_details(streams, row, phase, element);
        if (element.lasts && pace > 100) {
            element.lasts = *element.lasts * 100 / pace;
        }
        draw_members(streams, phase, element, plan);
        draw_other_topic(streams, phase, element, plan);
        draw_isolated_leader(streams, phase, element, plan);
        if (is_aimed) {
            Duration const next = i + 1 < times.size() ? times[i + 1] : phase.end;
            aim_at_rare_probe(streams.style, next, phase, element);
        }
        plan.push_back(std::move(element));
    }
}

}  // namespace

void draw_swarm_faults(Draws& draws, const SwarmStyle& style,
                       const std::vector<RandomFault>& replaced, const FaultPhase& phase,
                       std::vector<Element>& plan) {
    if (phase.end <= Duration{}) {
        return;
    }
    std::vector<Window> const windows = draw_windows(draws, phase);
    std::span<const SwarmClass> const classes = swarm_classes();
    std::vector<bool> const on =
        style.kinds > 0 ? draw_few_classes(draws, style.kinds, phase) : draw_classes(draws);
    auto const is_replaced = [&](FaultKind kind) {
        return std::any_of(replaced.begin(), replaced.end(),
                           [kind](const RandomFault& fault) { return fault.kind == kind; });
    };
    std::vector<Element> drawn;
    for (std::size_t i = 0; i < classes.size(); ++i) {
        if (!on[i] || is_replaced(classes[i].kind) || !fits(phase, classes[i].kind)) {
            continue;
        }
        if (classes[i].every == 0) {
            draw_lasting_class(draws, classes[i], windows, phase, drawn);
        } else {
            draw_class(draws, classes[i], style, windows, phase, drawn);
        }
    }
    if (!phase.groups.empty() && std::ranges::find(on, true) != on.end()) {  // else a control run
        draw_group_swarm(draws, windows, phase, drawn);
    }
    // Also drops faults of the kinds in `replaced` that were added to prepare for other faults.
    std::erase_if(drawn, [&](const Element& element) { return is_replaced(element.kind); });
    std::move(drawn.begin(), drawn.end(), std::back_inserter(plan));
}

}  // namespace brokersim
