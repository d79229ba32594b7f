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
#include "faults/fault_type.h"
#include "scenarios/src/draw/draw_streams.h"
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
    return phase.system == nullptr || (why_unfit(phase.system, kind).empty() &&
                                       (phase.brokers > 1 || !kind->has(Trait::needs_peers)));
}

/// The kinds that swarms draw, each of which is a class of faults. The kinds of other systems are
/// left out, so that loading a system changes no draw of another.
std::vector<FaultKind> swarm_classes(const FaultPhase& phase) {
    std::vector<FaultKind> classes = fault_kinds();
    std::erase_if(classes, [&](FaultKind kind) {
        return kind->swarm.percent == 0 ||
               (kind->name.contains('.') && !why_unfit(phase.system, kind).empty());
    });
    return classes;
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
std::vector<bool> draw_classes(Draws& draws, std::span<const FaultKind> classes) {
    broker::Random mode = draws.stream("/faults/swarm/mode");
    std::uint64_t const percent = mode.below(100);
    std::uint64_t const only = mode.below(classes.size());
    std::vector<bool> on;
    for (std::size_t i = 0; i < classes.size(); ++i) {
        std::string const at = fmt::format("/faults/swarm/{}/on", name_of(classes[i]));
        broker::Random random = draws.stream(at);
        bool const by_chance = random.below(100) < classes[i]->swarm.percent;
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
std::vector<bool> draw_few_classes(Draws& draws, std::span<const FaultKind> classes,
                                   std::int64_t count, const FaultPhase& phase) {
    std::vector<bool> on(classes.size());
    std::vector<std::size_t> urn;
    broker::Random random = draws.stream("/faults/swarm/few");
    for (std::size_t i = 0; i < classes.size(); ++i) {
        if (classes[i]->name == "crash" || classes[i]->name == "partition") {
            on[i] = random.below(100) < classes[i]->swarm.percent;
        } else if (fits(phase, classes[i])) {
            urn.insert(urn.end(), classes[i]->swarm.percent, i);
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
          before{draws.stream(at + "/before")},
          links{draws.stream(at + "/links")},
          only{draws.stream(at + "/only")},
          shape{draws.stream(at + "/shape")},
          role{draws.stream(at + "/role")},
          work{draws.stream(at + "/work")},
          style{draws.stream(at + "/style")} {}

    broker::Random intensity, every, lasts, target, detail, arm, once, before, links, only, shape,
        role, work, style;
};

/// Draws a target: usually one broker, often a leader, sometimes several brokers, and rarely all at
/// once. percents: 100 allows all of these targets; 75 allows only single brokers.
Target draw_brokers(broker::Random& random, const FaultPhase& phase, std::uint64_t percents) {
    std::uint64_t const percent = random.below(percents);
    std::size_t const partition = random.below(phase.partitions.size());
    if (percent < 40) {
        return plain_target(TargetKind::one);
    }
    if (percent < 65) {
        return phase.role(TargetKind::leader, partition);
    }
    if (percent < 75) {
        return phase.role(TargetKind::follower, partition);
    }
    if (percent < 87) {
        return plain_target(TargetKind::minority);
    }
    return percent < 94 ? plain_target(TargetKind::majority) : plain_target(TargetKind::all);
}

/// Half of the link faults affect only the links of one broker.
void draw_links(ClassStreams& streams, const FaultPhase& phase, Element& element) {
    constexpr std::uint64_t one_broker = 75;
    element.target = streams.links.below(2) == 0 ? draw_brokers(streams.links, phase, one_broker)
                                                 : plain_target(TargetKind::all);
}

/// One in four message faults affects only one or two kinds of messages.
void draw_message_kinds(ClassStreams& streams, Element& element) {
    std::uint32_t const struck = element.kind->messages;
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
    constexpr std::array roles = {TargetKind::candidate, TargetKind::lagging,
                                  TargetKind::tiebreaker, TargetKind::learner,
                                  TargetKind::former_leader};
    if (phase.brokers > 1 && streams.role.below(8) == 0) {
        TargetKind const role = roles[streams.role.below(roles.size())];
        std::size_t const partition = streams.role.below(phase.partitions.size());
        element.target = phase.role(role, partition);
    }
}

/// Makes a third of the faults that wait for disk I/O wait for other work, such as a snapshot. Only
/// faults on any one broker (target `one`) can wait for recovery or shutdown, because a broker has
/// no Raft role then.
void draw_work(ClassStreams& streams, Element& element) {
    constexpr std::array works = {ArmOn::unsent_ack, ArmOn::replication, ArmOn::queued_request,
                                  ArmOn::snapshot,   ArmOn::recovery,    ArmOn::shutdown};
    bool const waits =
        element.kind->waits == Waits::mostly && element.trigger.kind == Trigger::Kind::arm;
    if (waits && streams.work.below(3) == 0) {
        bool const any_broker = element.target.kind == TargetKind::one;
        element.trigger.on =
            works[streams.work.below(any_broker ? works.size() : works.size() - 2)];
    }
}

/// Draws the probability and delay of a message fault, both log-uniform. Such a fault lasts a whole
/// chaos window.
void draw_message_class(ClassStreams& streams, const FaultPhase& phase, Element& element) {
    std::int64_t const parts = streams.intensity.log_uniform(1'000'000, 100'000'000);
    std::int64_t const slowest = std::max<std::int64_t>(2'000'000, phase.timeout.nanoseconds() / 2);
    Duration const by{streams.detail.log_uniform(1'000'000, slowest)};
    element.set(arg::probability.key, parts);
    element.set(arg::by, by);
}

/// Draws the duration of one fault of the class `row`.
Duration draw_length(ClassStreams& streams, FaultKind kind, const FaultPhase& phase) {
    Duration const usual = streams.lasts.between(tenths(phase.timeout, kind->swarm.shortest),
                                                 tenths(phase.timeout, kind->swarm.longest));
    Duration const outage =
        streams.lasts.between(tenths(phase.timeout, 200), tenths(phase.timeout, 1'000));
    bool const is_outage = streams.lasts.below(10) == 0;
    return kind->swarm.long_outages && is_outage ? outage : usual;
}

void draw_details(ClassStreams& streams, FaultKind kind, const FaultPhase& phase, Element& element,
                  std::vector<Element>& plan) {
    const FaultType& rules = *kind;
    if (kind->has(Trait::asks_leader)) {
        // The broker is drawn when the fault fires, from those that are eligible then.
        element.target = plain_target(TargetKind::one);
        if (rules.target != TargetUse::brokers) {
            element.target = plain_target(TargetKind::all);
        }
    } else if (rules.target == TargetUse::brokers) {
        // Disk damage strikes only one broker: the fault budget allows few damaged disks at once.
        constexpr std::uint64_t any_number = 100;
        constexpr std::uint64_t one_broker = 75;
        element.target =
            draw_brokers(streams.target, phase, kind->has(Trait::damage) ? one_broker : any_number);
        if (!kind->has(Trait::damage)) {
            draw_rare_role(streams, phase, element);
        }
    } else if (rules.target == TargetUse::clients) {
        element.target = plain_target(TargetKind::clients);
    } else if (rules.target == TargetUse::links) {
        draw_links(streams, phase, element);
    } else {
        element.target = plain_target(TargetKind::all);
    }
    if (rules.has(Trait::lasts)) {
        element.lasts = draw_length(streams, kind, phase);
    }
    if (rules.draw) {
        SwarmDraw details{streams.detail, phase, element, plan};
        rules.draw(details);
    }
    if (rules.has(Trait::topology)) {
        draw_rare_shape(streams, phase, element);
    }
    draw_message_kinds(streams, element);
    draw_work(streams, element);
}

/// In a cluster with zones, one in four faults that may strike several brokers strikes a zone, or
/// its links to the others.
void aim_at_zones(Draws& draws, const FaultPhase& phase, std::vector<Element>& plan) {
    for (Element& element : plan) {
        broker::Random random = draws.stream("/faults/swarm/zones/" + element.id);
        const FaultType& kind = *element.kind;
        // Faults that prepare for others, or belong to an episode, keep their targets.
        if (random.below(4) != 0 || element.id.contains('.') || element.shape == Shape::groups) {
            continue;
        }
        Target const zone = zone_target(phase.zones[random.below(phase.zones.size())].name);
        TargetKind const target = element.target.kind;
        if (kind.has(Trait::topology)) {
            element.shape = Shape::zone;
        } else if (kind.target == TargetUse::links) {
            element.target = plain_target(TargetKind::all);
            element.shape = Shape::groups;
            element.groups = {{zone}, {plain_target(TargetKind::rest)}};
        } else if (kind.target == TargetUse::brokers && !kind.has(Trait::asks_leader) &&
                   !kind.has(Trait::damage) &&
                   (target == TargetKind::one || target == TargetKind::minority ||
                    target == TargetKind::majority)) {
            element.target = zone;
        }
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
    if (element.target.kind == TargetKind::one && !element.kind->has(Trait::asks_leader)) {
        element.target = plain_target(TargetKind::source);
    }
}

/// Draws a class of faults that act on single messages, each for a whole window.
void draw_lasting_class(Draws& draws, FaultKind kind, const std::vector<Window>& windows,
                        const FaultPhase& phase, std::vector<Element>& plan) {
    std::string const at = "/faults/swarm/" + std::string{name_of(kind)};
    ClassStreams streams{draws, at};
    Element common;
    common.kind = kind;
    common.scripted = false;
    draw_message_class(streams, phase, common);
    draws.remember(at, kind->placement != Placement::per_message
                           ? write_duration(common[arg::by].nanoseconds())
                           : write_probability(common[arg::probability].parts_per_billion));
    std::size_t number = 0;
    for (const Window& window : windows) {
        Element element = common;
        element.id = drawn_id(kind, ++number);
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

void draw_class(Draws& draws, FaultKind kind, const SwarmStyle& style,
                const std::vector<Window>& windows, const FaultPhase& phase,
                std::vector<Element>& plan) {
    std::string const at = "/faults/swarm/" + std::string{name_of(kind)};
    ClassStreams streams{draws, at};
    std::int64_t const pace =
        style.pace > 100 ? streams.style.log_uniform(100, style.pace) : style.pace;
    bool const is_aimed = std::cmp_less(streams.style.below(100), style.aimed);
    // The mean gap is log-uniform between half and twice the value in the table of classes.
    Duration const mean =
        tenths(phase.timeout, kind->swarm.every) * streams.intensity.log_uniform(50, 200) / pace;
    draws.remember(at + "/every", write_duration(mean.nanoseconds()));
    std::vector<Duration> const times = draw_times(streams, mean, windows);
    for (std::size_t i = 0; i < times.size(); ++i) {
        Element element;
        element.kind = kind;
        element.scripted = false;
        element.id = drawn_id(kind, i + 1);
        arm_or_place(streams.arm, kind, times[i], element.trigger);
        draw_details(streams, kind, phase, element, plan);
        if (element.lasts && pace > 100) {
            element.lasts = *element.lasts * 100 / pace;
        }
        if (kind->prepare != nullptr) {
            SwarmDraw before{streams.before, phase, element, plan};
            kind->prepare(before);
        }
        if (is_aimed) {
            Duration const next = i + 1 < times.size() ? times[i + 1] : phase.end;
            aim_at_rare_probe(streams.style, next, phase, element);
        }
        plan.push_back(std::move(element));
    }
}

}  // namespace

Element& SwarmDraw::add_before(std::string_view kind, std::string_view role, Duration ahead) {
    return plan.emplace_back(
        Element{.id = fmt::format("{}.{}", element.id, role),
                .kind = fault_kind(kind),
                .trigger = {.at = std::max(Duration{}, element.trigger.at - ahead)},
                .target = plain_target(TargetKind::one),
                .scripted = false});
}

void draw_swarm_faults(Draws& draws, const SwarmStyle& style,
                       const std::vector<RandomFault>& replaced, const FaultPhase& phase,
                       std::vector<Element>& plan) {
    if (phase.end <= Duration{}) {
        return;
    }
    std::vector<Window> const windows = draw_windows(draws, phase);
    std::vector<FaultKind> const classes = swarm_classes(phase);
    std::vector<bool> const on = style.kinds > 0
                                     ? draw_few_classes(draws, classes, style.kinds, phase)
                                     : draw_classes(draws, classes);
    auto const is_replaced = [&](FaultKind kind) {
        return std::any_of(replaced.begin(), replaced.end(),
                           [kind](const RandomFault& fault) { return fault.kind == kind; });
    };
    std::vector<Element> drawn;
    for (std::size_t i = 0; i < classes.size(); ++i) {
        if (!on[i] || is_replaced(classes[i]) || !fits(phase, classes[i])) {
            continue;
        }
        if (classes[i]->swarm.every == 0) {
            draw_lasting_class(draws, classes[i], windows, phase, drawn);
        } else {
            draw_class(draws, classes[i], style, windows, phase, drawn);
        }
    }
    if (phase.zones.size() > 1) {
        aim_at_zones(draws, phase, drawn);
    }
    if (!phase.groups.empty() && std::ranges::find(on, true) != on.end()) {  // else a control run
        draw_group_swarm(draws, windows, phase, style.pace, drawn);
    }
    // Also drops faults of the kinds in `replaced` that were added to prepare for other faults.
    std::erase_if(drawn, [&](const Element& element) { return is_replaced(element.kind); });
    std::move(drawn.begin(), drawn.end(), std::back_inserter(plan));
}

}  // namespace brokersim
