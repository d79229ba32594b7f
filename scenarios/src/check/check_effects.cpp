// Warns of keys that a run ignores or does not follow as written (SCN109). These are warnings, not
// errors, because released files with such keys must stay valid.
#include "faults/fault_type.h"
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

/// Warns if the target is `same(ID)` and the fault ID affects no particular brokers.
void check_same(const WrittenFault& fault, const Target& target, const std::string& path) {
    const std::vector<ScriptElement>& script = fault.m.scenario.faults.script;
    auto const other = std::ranges::find(script, target.id, &Element::id);
    if (target.kind != TargetKind::same || other == script.end()) {
        return;
    }
    // A fault with an "arm" trigger waits until a broker has certain work in flight. Its target
    // then resolves to brokers, so same(ID) can match.
    bool const is_armed = other->trigger.kind == Trigger::Kind::arm;
    TargetUse const use = other->kind->target;
    if (use == TargetUse::links && other->target.kind == TargetKind::all && !is_armed) {
        fault.warn(path, "this matches no broker: that fault acts on all links", R"(write "all")");
    } else if (other->kind->group == "consumer" ||
               (use == TargetUse::clients &&
                !(is_armed && other->target.kind == TargetKind::same))) {
        fault.warn(path, "this matches no broker: that fault acts on clients", "name a broker");
    } else if (other->kind->name == "heal") {
        fault.warn(path, "this matches no broker: a heal has no target",
                   "name a fault that it heals");
    }
}

void check_scripted_effects(const WrittenFault& fault) {
    const Element& element = fault.element;
    const Trigger& trigger = element.trigger;
    if (trigger.event == "node_down" && trigger.target &&
        trigger.target->kind == TargetKind::leader) {
        fault.warn("/when/target", "this never fires: a broker that is down leads nothing",
                   "wait for fault_started of the fault that stops the leader");
    }
    for (const Element& other : fault.m.scenario.faults.script) {
        if (other.kind->name == "heal" && trigger.event.starts_with("fault_") &&
            trigger.of == other.id) {
            fault.warn("/when/id", "this never fires: a heal is no fault",
                       "wait for fault_ended of a fault that it heals");
        }
    }
    if (trigger.target) {
        check_same(fault, *trigger.target, "/when/target");
    }
    for (std::size_t i = 0; i < element.groups.size(); ++i) {
        for (std::size_t j = 0; j < element.groups[i].size(); ++j) {
            check_same(fault, element.groups[i][j], pointer_to(pointer_to("/topology", i), j));
        }
    }
    if (trigger.kind == Trigger::Kind::arm && trigger.nth > 1 && !trigger.counts_operations()) {
        fault.warn("/arm/nth", "nth has no effect: only io_submit and io_done are counted",
                   R"(count a probe instead: "when": {"event": "wal_sync_started", "nth": 2})");
    }
}

void check_random_effects(const WrittenFault& fault) {
    const Meaning& m = fault.m;
    // args.probability = 1 gets no warning, because files with all defaults written out contain it.
    if (fault[arg::probability] < arg::always) {
        fault.warn("/args/probability", "args.probability has no effect in a random fault",
                   R"(set "probability" beside "args")");
    }
    if (!fault.random->every || !m.good({"/run/virtual_time", "/faults/limits"})) {
        return;
    }
    Duration const phase =
        Duration{m.scenario.run.virtual_time.smallest()} - m.scenario.faults.limits.stop_before_end;
    // An upper bound on the mean gap between faults. Over thousands of exponential draws, the
    // average stays below 17/16 of the mean plus the minimum gap.
    const Distribution& every = *fault.random->every;
    bool const creates = fault.element.kind->name == "create_topic";
    Duration gap = std::max(shortest_fault_gap, Duration{every.largest()});
    if (every.kind() == Distribution::Kind::exponential && !creates) {
        gap = std::min(gap, Duration{every.low() + every.low() / 16} + shortest_fault_gap);
    }
    std::int64_t const most = creates ? created_topics_at_most : faults_of_kind_at_most;
    if (gap * (most + 1) < phase) {
        fault.warn("/every",
                   fmt::format("a run draws at most {} of these faults, so they end by {}", most,
                               write_duration((gap * most).nanoseconds())),
                   "choose a longer time");
    }
}

}  // namespace

void check_effects(Meaning& m) {
    check_setup_effects(m);
    for (WrittenFault& fault : written_faults(m)) {
        if (fault.element.kind->check != nullptr) {
            fault.element.kind->check(fault);
        }
        for (const Target& target : fault.targets) {
            if (fault.element.kind->target == TargetUse::clients &&
                target.kind == TargetKind::same) {
                fault.warn("/target", "this matches no client: same() names only brokers",
                           R"x(write "clients" or "client(p1)")x");
            } else {
                check_same(fault, target, "/target");
            }
        }
        (fault.random != nullptr ? check_random_effects : check_scripted_effects)(fault);
    }
}

}  // namespace brokersim
