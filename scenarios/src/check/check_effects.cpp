// Warns of keys that a run ignores or does not follow as written (SCN109). These are warnings, not
// errors, because released files with such keys must stay valid.
#include "faults/kinds.h"
#include "scenarios/src/check/meaning.h"
#include "scenarios/src/draw/draw_streams.h"
#include "scenarios/src/format/scalar.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

namespace brokersim {
namespace {

void warn_of_key(Meaning& m, const std::string& at, std::string message, std::string help) {
    if (m.good({at})) {
        m.findings.warn(m.span(at), at, "SCN109", std::move(message), std::move(help));
    }
}

/// Whether the file is a resolved form (no `extends`, every default written out), such as the
/// scenario of a bundle. Decides by a sample of keys that authors rarely write together, but that
/// the resolved form of every release contains.
bool is_resolved(const Meaning& m) {
    constexpr std::array sample = {"payload_content", "first_sequence",   "flavour",
                                   "retry_backoff",   "delivery_timeout", "fetch_bytes",
                                   "reread_after"};
    return !m.written("", "extends") && std::ranges::all_of(sample, [&](const char* key) {
        return m.written("/workload", key);
    });
}

void check_setup_effects(Meaning& m) {
    const Scenario& scenario = m.scenario;
    if (!scenario.cluster.image.empty()) {
        warn_of_key(m, "/cluster/image", "cluster.image has no effect: the disks start empty",
                    "remove the key");
    }
    const Distribution& drawn = scenario.cluster.start_stagger;
    std::int64_t const stagger =
        scenario.run.warm_up.largest() == 0 ? drawn.largest() : drawn.smallest();
    std::int64_t const last_start = stagger * (m.most_brokers() - 1);
    if (m.good({"/cluster/brokers", "/run/warm_up"}) && last_start > 0 &&
        last_start > scenario.run.warm_up.largest()) {
        warn_of_key(m, "/cluster/start/stagger",
                    "stagger is cut short: all brokers start by the end of the warm-up",
                    fmt::format("set run.warm_up to at least {}", write_duration(last_start)));
    }
    if (!scenario.workload.steps.empty() && m.written("/workload", "messages") &&
        m.span("/workload/messages").file == 0 && !is_resolved(m)) {
        warn_of_key(m, "/workload/messages", "messages has no effect beside steps",
                    "set the messages of each step");
    }
    if (m.good({"/workload/request_timeout"}) && 2 * scenario.cluster.client_latency.smallest() >=
                                                     scenario.workload.request_timeout.largest()) {
        warn_of_key(m, "/cluster/network/client_latency",
                    "no response arrives in time: a round trip takes the whole request_timeout",
                    "raise workload.request_timeout");
    }
    if (scenario.workload.read_via && scenario.workload.read_via->kind != TargetKind::node) {
        warn_of_key(m, "/workload/read_via",
                    "read_via has no effect: consumers start before any broker has a role",
                    R"(name one broker, such as "n2")");
    }
}

/// Whether a fault has a duration, and so restarts its brokers when it ends.
enum class Restarts : bool { no, yes };

void check_crash_kind(Meaning& m, FaultKind kind, const Element& arguments, Restarts restarts,
                      const std::string& fault_at) {
    std::string const at = fault_at + "/args/kind";
    if (kind == FaultKind::crash && arguments.crash == CrashKind::process &&
        arguments.crash_shape != CrashShape::drawn) {
        warn_of_key(m, fault_at + "/args/shape", "shape has no effect: only the process dies",
                    R"(write "kind": "power")");
    }
    bool const serves = arguments.crash == CrashKind::serve_then_power;
    if (kind == FaultKind::rolling_restart && arguments.graceful &&
        arguments.crash != CrashKind::mixed) {
        warn_of_key(m, at, "kind has no effect: the brokers stop gracefully",
                    R"(add "graceful": false)");
    } else if (serves && kind != FaultKind::crash) {
        warn_of_key(m, at, fmt::format("{} plays serve_then_power as power", name_of(kind)),
                    R"(write "power", or use a crash)");
    } else if (serves && restarts == Restarts::no) {
        warn_of_key(m, at, "power fails only after this fault ends and restarts the broker",
                    R"(add "for")");
    }
}

void check_awaited(Meaning& m, const Element& element, const std::string& at) {
    const Trigger& trigger = element.trigger;
    if (trigger.event == "node_down" && trigger.target &&
        trigger.target->kind == TargetKind::leader) {
        warn_of_key(m, at + "/when/target", "this never fires: a broker that is down leads nothing",
                    "wait for fault_started of the fault that stops the leader");
    }
    for (const Element& other : m.scenario.faults.script) {
        if (other.kind == FaultKind::heal && trigger.event.starts_with("fault_") &&
            trigger.of == other.id) {
            warn_of_key(m, at + "/when/id", "this never fires: a heal is no fault",
                        "wait for fault_ended of a fault that it heals");
        }
    }
}

/// Warns if the target is `same(ID)` and the fault ID affects no particular brokers.
void check_same(Meaning& m, const Target& target, const std::string& at) {
    const std::vector<ScriptElement>& script = m.scenario.faults.script;
    auto const other = std::ranges::find(script, target.id, &Element::id);
    if (target.kind != TargetKind::same || other == script.end()) {
        return;
    }
    // A fault with an "arm" trigger waits until a broker has certain work in flight. Its target
    // then resolves to brokers, so same(ID) can match.
    bool const is_armed = other->trigger.kind == Trigger::Kind::arm;
    TargetUse const use = rules_of(other->kind).target;
    if (use == TargetUse::links && other->target.kind == TargetKind::all && !is_armed) {
        warn_of_key(m, at, "this matches no broker: that fault acts on all links",
                    R"(write "all")");
    } else if (use == TargetUse::members || other->kind == FaultKind::group_admin ||
               (use == TargetUse::clients &&
                !(is_armed && other->target.kind == TargetKind::same))) {
        warn_of_key(m, at, "this matches no broker: that fault acts on clients", "name a broker");
    } else if (other->kind == FaultKind::heal) {
        warn_of_key(m, at, "this matches no broker: a heal has no target",
                    "name a fault that it heals");
    }
}

void check_target_effect(Meaning& m, FaultKind kind, const Target& target, const std::string& at) {
    if (rules_of(kind).target == TargetUse::clients && target.kind == TargetKind::same) {
        warn_of_key(m, at + "/target", "this matches no client: same() names only brokers",
                    R"x(write "clients" or "client(p1)")x");
    } else if (kind == FaultKind::restart && target.kind == TargetKind::one) {
        warn_of_key(m, at + "/target", R"(this starts nothing: "one" draws a broker that is up)",
                    R"x(write "all", or "same(ID)" of the fault that stops the broker)x");
    } else {
        check_same(m, target, at + "/target");
    }
}

void check_flap(Meaning& m, FaultKind kind, const Element& arguments,
                const std::vector<DrawnField>& drawn, const std::string& at) {
    // A range for the argument `by` gets no warning even if it begins at 0: it hardly ever draws 0.
    auto const by = std::ranges::find(drawn, ElementField::by, &DrawnField::field);
    bool const is_range = by != drawn.end() && by->value.kind() != Distribution::Kind::choice &&
                          by->value.largest() > 0;
    if (kind == FaultKind::flap && arguments.by == Duration{} && !is_range) {
        warn_of_key(m, at + "/args/by", "the links would flap without any time passing",
                    R"(write a time such as "100ms")");
    }
}

/// Checks faults that take effect when they end. ends: whether this fault ends before the heal
/// phase.
void check_ending(Meaning& m, FaultKind kind, const Element& arguments, bool ends,
                  const std::string& at) {
    bool const has_age = arguments.age > Duration{};
    if (kind == FaultKind::stale_image && !ends && !has_age) {
        warn_of_key(m, at, "the image is never restored: this fault does not end",
                    R"(add "for" or args.age)");
    } else if (has_age && m.written(at, "for")) {
        warn_of_key(m, at + "/for", R"("for" has no effect beside args.age)", "remove one of them");
    } else if (arguments.then_power && !ends) {
        warn_of_key(m, at + "/args/then_power", "power never fails: this fault does not end",
                    R"(add "for")");
    }
}

void check_strikes(Meaning& m, FaultKind kind, const std::string& at) {
    if (kind == FaultKind::disk_full && m.written(at, "for") &&
        !m.written(at + "/args", "strikes")) {
        warn_of_key(m, at + "/for", "the disk is not full for this long: only one operation fails",
                    R"(add "args": {"strikes": "all"}, or "once" if that is meant)");
    }
}

void check_image_target(Meaning& m, FaultKind kind, const Target& target, const std::string& at) {
    bool const are_replicas =
        target.kind == TargetKind::followers || target.kind == TargetKind::voters;
    if (kind == FaultKind::stale_image && (are_replicas || fewest_matched(m, target) > 1)) {
        warn_of_key(m, at + "/target", "stale_image has no effect on several brokers at once",
                    "use one fault for each broker");
    }
}

void check_successor(Meaning& m, FaultKind kind, const Element& arguments, const Target& target,
                     const std::string& at) {
    if (kind == FaultKind::transfer_leader && target.kind == TargetKind::leader &&
        arguments.partition.value_or(target.partition) == target.partition) {
        warn_of_key(m, at + "/target", "this transfers nothing: the target is the successor",
                    "name a follower");
    }
}

void check_deleted_topic(Meaning& m, FaultKind kind, const Element& arguments,
                         const std::string& at) {
    const FaultSpec& faults = m.scenario.faults;
    auto const creates = [](const auto& fault) { return fault.kind == FaultKind::create_topic; };
    if (kind != FaultKind::delete_topic || !m.good({"/cluster/topics"}) || faults.swarm ||
        std::ranges::any_of(faults.script, creates) ||
        std::ranges::any_of(faults.random, creates)) {
        return;
    }
    const std::vector<TopicSpec>& topics = m.scenario.cluster.topics;
    if (arguments.topic.empty() && topics.size() == 1) {
        warn_of_key(m, at, "this deletes nothing: the last topic is never drawn",
                    "name it in args.topic");
    } else if (!arguments.topic.empty() &&
               std::ranges::find(topics, arguments.topic, &TopicSpec::name) == topics.end()) {
        warn_of_key(m, at + "/args/topic", "this deletes nothing: there is no such topic",
                    "name one of cluster.topics");
    }
}

void check_scripted_effects(Meaning& m, const ScriptElement& element, const std::string& at) {
    bool const is_timed = m.written(at, "for");
    check_crash_kind(m, element.kind, element, is_timed ? Restarts::yes : Restarts::no, at);
    check_awaited(m, element, at);
    check_target_effect(m, element.kind, element.target, at);
    bool const is_healed = std::ranges::any_of(m.scenario.faults.script, [&](const Element& other) {
        return other.kind == FaultKind::heal && (other.heals.empty() || other.heals == element.id);
    });
    check_ending(m, element.kind, element, is_timed || is_healed, at);
    check_strikes(m, element.kind, at);
    check_image_target(m, element.kind, element.target, at);
    check_successor(m, element.kind, element, element.target, at);
    check_deleted_topic(m, element.kind, element, at);
    if (element.trigger.kind == Trigger::Kind::at && element.drawn.empty() &&
        element.age > element.trigger.at) {
        warn_of_key(m, at + "/args/age", "the image is younger: none precedes the run phase",
                    R"(choose a later "at")");
    }
    check_flap(m, element.kind, element, element.drawn, at);
    const Trigger& trigger = element.trigger;
    if (trigger.target) {
        check_same(m, *trigger.target, at + "/when/target");
    }
    for (std::size_t i = 0; i < element.groups.size(); ++i) {
        for (std::size_t j = 0; j < element.groups[i].size(); ++j) {
            check_same(m, element.groups[i][j], pointer_to(pointer_to(at + "/topology", i), j));
        }
    }
    if (trigger.kind == Trigger::Kind::arm && trigger.nth > 1 && !trigger.counts_operations()) {
        warn_of_key(m, at + "/arm/nth", "nth has no effect: only io_submit and io_done are counted",
                    R"(count a probe instead: "when": {"event": "wal_sync_started", "nth": 2})");
    }
}

void check_random_effects(Meaning& m, const RandomFault& fault, const std::string& at) {
    check_crash_kind(m, fault.kind, fault.arguments, fault.lasts ? Restarts::yes : Restarts::no,
                     at);
    check_ending(m, fault.kind, fault.arguments, fault.lasts.has_value(), at);
    check_strikes(m, fault.kind, at);
    check_deleted_topic(m, fault.kind, fault.arguments, at);
    check_flap(m, fault.kind, fault.arguments, fault.drawn, at);
    for (const Target& target : fault.targets) {
        check_target_effect(m, fault.kind, target, at);
        check_image_target(m, fault.kind, target, at);
        check_successor(m, fault.kind, fault.arguments, target, at);
    }
    // args.probability = 1 gets no warning, because files with all defaults written out contain it.
    if (rules_of(fault.kind).placement == Placement::per_message &&
        m.written(at + "/args", "probability") &&
        fault.arguments.probability.parts_per_billion < 1'000'000'000) {
        warn_of_key(m, at + "/args/probability", "args.probability has no effect in a random fault",
                    R"(set "probability" beside "args")");
    }
    if (!fault.every || !m.good({"/run/virtual_time", "/faults/limits"})) {
        return;
    }
    Duration const phase =
        Duration{m.scenario.run.virtual_time.smallest()} - m.scenario.faults.limits.stop_before_end;
    // An upper bound on the mean gap between faults. Over thousands of exponential draws, the
    // average stays below 17/16 of the mean plus the minimum gap.
    const Distribution& every = *fault.every;
    Duration gap = std::max(shortest_fault_gap, Duration{every.largest()});
    if (every.kind() == Distribution::Kind::exponential && fault.kind != FaultKind::create_topic) {
        gap = std::min(gap, Duration{every.low() + every.low() / 16} + shortest_fault_gap);
    }
    std::int64_t const most =
        fault.kind == FaultKind::create_topic ? created_topics_at_most : faults_of_kind_at_most;
    if (gap * (most + 1) < phase) {
        warn_of_key(m, at + "/every",
                    fmt::format("a run draws at most {} of these faults, so they end by {}", most,
                                write_duration((gap * most).nanoseconds())),
                    "choose a longer time");
    }
}

}  // namespace

void check_effects(Meaning& m) {
    check_setup_effects(m);
    const FaultSpec& faults = m.scenario.faults;
    for (std::size_t i = 0; i < faults.script.size(); ++i) {
        // Skips random faults that were exported as a script, since they state unused arguments.
        bool const was_drawn = faults.script[i].may_miss && is_drawn_id(faults.script[i].id);
        std::string const at = pointer_to("/faults/script", i);
        if (m.good({at}) && !was_drawn) {
            check_scripted_effects(m, faults.script[i], at);
        }
    }
    for (const RandomFault& fault : faults.random) {
        std::string const at = pointer_to("/faults/random", name_of(fault.kind));
        if (m.good({at})) {
            check_random_effects(m, fault, at);
        }
    }
}

}  // namespace brokersim
