// Reads the faults of a file: script, random faults and limits. Reports keys that a kind does not
// support (SCN224).
#include "scenarios/src/format/read_faults.h"

#include "broker_core/base/probes.h"
#include "faults/kinds.h"
#include "scenarios/src/format/only_words.h"
#include "scenarios/src/format/properties.h"
#include "scenarios/src/format/read_args.h"
#include "scenarios/src/format/targets.h"
#include "scenarios/src/syntax/suggest.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace brokersim {
namespace {

struct ArmWord {
    std::string_view word;
    ArmOn on;
};
constexpr std::array arm_words = {
    ArmWord{"io_submit", ArmOn::io_submit},
    ArmWord{"io_done", ArmOn::io_done},
    ArmWord{"write", ArmOn::write},
    ArmWord{"sync", ArmOn::sync},
    ArmWord{"group_window", ArmOn::group_window},
    ArmWord{"queued_request", ArmOn::queued_request},
    ArmWord{"recovery", ArmOn::recovery},
    ArmWord{"unsent_ack", ArmOn::unsent_ack},
    ArmWord{"replication", ArmOn::replication},
    ArmWord{"snapshot", ArmOn::snapshot},
    ArmWord{"shutdown", ArmOn::shutdown},
};

std::string did_you_mean(std::string_view word, const std::vector<Candidate>& candidates) {
    std::optional<std::string> const near = nearest(word, candidates);
    return near ? fmt::format("did you mean \"{}\"?", *near) : "";
}

std::string correction(std::string_view word, const std::vector<Candidate>& candidates) {
    std::optional<std::string> const near = nearest(word, candidates);
    return near ? quote_json(*near) : "";
}

/// Reports SCN229 unless `event` is a probe or an event of the simulation.
void check_event(Findings& findings, const std::string& event, const Span& span,
                 const std::string& pointer) {
    auto const events = world_events();
    if (broker::probe_named(event) || std::ranges::find(events, event) != events.end()) {
        return;
    }
    std::vector<Candidate> candidates;
    for (std::string_view const name : events) {
        candidates.push_back({name});
    }
    for (std::string_view const name : broker::probe_names) {
        candidates.push_back({name});
    }
    findings.add(span, pointer,
                 {"SCN229", fmt::format("unknown event {}", quote_json(event)),
                  did_you_mean(event, candidates), correction(event, candidates)});
}

void read_event(ObjectReader& when, Trigger& trigger) {
    if (std::optional<std::string> const event = when.text("event")) {
        trigger.event = *event;
        check_event(when.findings(), *event, when.span("event"), when.pointer("event"));
    }
}

void read_partition_of(ObjectReader& when, const std::vector<TopicSpec>& topics, Trigger& trigger) {
    const JsonValue* const value = when.value_of("partition");
    if (value == nullptr) {
        return;
    }
    trigger.partition = read_partition(when.findings(), *value, when.pointer("partition"), topics);
    trigger.partition_text = when.text("partition").value_or("");
    auto const events = partition_events();
    if (std::find(events.begin(), events.end(), trigger.event) == events.end()) {
        when.error(
            "partition", "SCN224",
            fmt::format("event {} does not belong to a partition", quote_json(trigger.event)),
            fmt::format("events that do: {}", fmt::join(events, " ")));
    }
}

void read_arm_word(ObjectReader& arm, Trigger& trigger) {
    std::optional<std::string> const word = arm.text("on");
    if (!word) {
        return;
    }
    std::vector<Candidate> candidates;
    for (const ArmWord& entry : arm_words) {
        if (entry.word == *word) {
            trigger.on = entry.on;
            return;
        }
        candidates.push_back({entry.word});
    }
    std::string help = did_you_mean(*word, candidates);
    arm.error("on", "SCN229", fmt::format("unknown work in flight {}", quote_json(*word)),
              help.empty() ? "words are io_submit, io_done, write, sync, group_window, "
                             "queued_request, recovery, unsent_ack, replication, snapshot, "
                             "shutdown"
                           : std::move(help),
              correction(*word, candidates));
}

std::optional<Target> target_at(ObjectReader& object, std::string_view key,
                                const std::vector<TopicSpec>& topics) {
    const JsonValue* const value = object.value_of(key);
    return value == nullptr ? std::nullopt
                            : read_target(object.findings(), *value, object.pointer(key), topics);
}

bool is_client(TargetKind kind) {
    return kind == TargetKind::clients || kind == TargetKind::client;
}

/// Reports SCN224 if a kind cannot affect the target.
void check_target(Findings& findings, const KindRules& rules, const Target& target,
                  const Span& span, const std::string& pointer) {
    bool const fits = target.kind == TargetKind::same ||
                      (target.kind != TargetKind::rest &&
                       (rules.target == TargetUse::clients) == is_client(target.kind));
    if (rules.target == TargetUse::none || !fits) {
        findings.error(span, pointer, "SCN224",
                       fmt::format("{} cannot target \"{}\"", name_of(rules.kind), target.text),
                       rules.target == TargetUse::none      ? "remove the target"
                       : rules.target == TargetUse::clients ? "write \"clients\" or \"client(p1)\""
                                                            : "name brokers, such as \"n1\"");
    }
}

/// Reports keys that the kind does not support.
void check_use(ObjectReader& object, const KindRules& rules) {
    auto const refuse = [&](std::string_view key, bool used) {
        if (!used && object.has(key)) {
            object.error(key, "SCN224",
                         fmt::format("{} does not support \"{}\"", name_of(rules.kind), key),
                         "remove the key");
        }
    };
    refuse("for", rules.lasts);
    refuse("topology", rules.topology);
    refuse("direction", rules.topology);
    refuse("args", !rules.args.empty());
}

void read_script_topology(ObjectReader& object, Element& element,
                          const std::vector<TopicSpec>& topics) {
    const JsonValue* const value = object.value_of("topology");
    if (value == nullptr) {
        object.error("topology", "SCN013", "key \"topology\" is missing",
                     R"(write "topology": "minority", or groups)");
        return;
    }
    if (value->is(JsonValue::Kind::list)) {
        element.shape = Shape::groups;
        element.groups = read_groups(object.findings(), *value, object.pointer("topology"), topics);
        return;
    }
    std::optional<std::string> const word = object.text("topology");
    std::optional<Shape> const shape = word ? shape_named(*word) : std::nullopt;
    if (word && !shape) {
        object.error("topology", "SCN011", fmt::format("unknown shape {}", quote_json(*word)),
                     "shapes are one, leader, leader_with_clients, minority, minority_third, "
                     "majority, halves, bridge, "
                     "majorities_ring");
    }
    element.shape = shape.value_or(Shape::one);
}

std::optional<FaultKind> read_kind(ObjectReader& object) {
    std::optional<std::string> const word = object.text("do");
    if (!word) {
        return std::nullopt;
    }
    std::optional<FaultKind> const kind = fault_kind_named(*word);
    if (!kind) {
        std::vector<Candidate> candidates;
        for (std::string_view const name : fault_kind_names) {
            candidates.push_back({name});
        }
        std::string help = did_you_mean(*word, candidates);
        if (*word == "kill") {
            help = "did you mean \"crash\"?";
        } else if (*word == "power_loss") {
            help = R"(did you mean "crash" with "args": {"kind": "power"}?)";
        }
        object.error("do", "SCN011", fmt::format("unknown fault {}", quote_json(*word)),
                     std::move(help), correction(*word, candidates));
    }
    return kind;
}

ScriptElement read_element(Findings& findings, const JsonValue& value, const std::string& pointer,
                           const std::vector<TopicSpec>& topics) {
    ObjectReader object{findings, &value, pointer, "faults.script[]"};
    ScriptElement element;
    element.id = object.text("id").value_or("");
    if (std::optional<Trigger> trigger = read_trigger(object, true, topics, element.drawn)) {
        element.trigger = std::move(*trigger);
    }
    element.may_miss = object.number("may_miss").value_or(0) != 0;
    std::optional<Target> target = target_at(object, "target", topics);
    std::optional<std::int64_t> const lasts =
        number_or_drawn(object, "for", ElementField::lasts, element.drawn);
    std::optional<FaultKind> const kind = read_kind(object);
    if (!kind) {
        return element;
    }
    element.kind = *kind;
    const KindRules& rules = rules_of(*kind);
    check_use(object, rules);
    if (target) {
        check_target(findings, rules, *target, object.span("target"), object.pointer("target"));
        element.target = std::move(*target);
    } else if (rules.target == TargetUse::brokers && !object.has("target") &&
               value.is(JsonValue::Kind::object)) {
        object.error(
            "target", "SCN013",
            fmt::format("key \"target\" is missing: which broker does {} affect?", name_of(*kind)),
            "write \"target\": \"n1\", or a role such as \"leader(orders/0)\"");
    } else if (rules.target == TargetUse::clients) {
        element.target = {.kind = TargetKind::clients, .text = "clients"};
    } else if (rules.target == TargetUse::none || rules.target == TargetUse::links) {
        element.target = {.kind = TargetKind::all, .text = "all"};
    }
    if (lasts && rules.lasts) {
        element.lasts = Duration{*lasts};
    }
    if (rules.topology) {
        read_script_topology(object, element, topics);
    }
    element.direction = static_cast<Direction>(object.number("direction").value_or(0));
    element.only = read_only_words(object, rules);
    read_args(object, rules, topics, element, element.drawn);
    need_argument(object, rules);
    return element;
}

/// Calls `read` for a single value or for each value of a list.
template <class Read>
void each_of(ObjectReader& object, std::string_view key, Read read) {
    const JsonValue* const value = object.value_of(key);
    if (value == nullptr) {
        return;
    }
    if (!value->is(JsonValue::Kind::list)) {
        read(*value, object.pointer(key));
        return;
    }
    std::size_t index = 0;
    for (const JsonValue* item : object.list(key)) {
        read(*item, pointer_to(object.pointer(key), index));
        ++index;
    }
}

void read_random_shapes(ObjectReader& object, RandomFault& fault) {
    each_of(object, "topology", [&](const JsonValue& item, const std::string& at) {
        std::optional<Shape> const shape =
            item.is(JsonValue::Kind::string) ? shape_named(item.text) : std::nullopt;
        if (!shape) {
            object.findings().error(item.span, at,
                                    item.is(JsonValue::Kind::string) ? "SCN011" : "SCN012",
                                    "a random partition takes a shape, or a list of shapes",
                                    "shapes are one, leader, leader_with_clients, minority, "
                                    "minority_third, majority, halves, bridge, "
                                    "majorities_ring");
            return;
        }
        fault.shapes.push_back(*shape);
    });
    if (fault.shapes.empty()) {
        fault.shapes.push_back(Shape::one);
    }
}

/// Reads `every` or `probability`, depending on the kind.
void read_pace(ObjectReader& object, const KindRules& rules, RandomFault& fault) {
    bool const per_message = rules.placement == Placement::per_message;
    std::string_view const wanted = per_message ? "probability" : "every";
    std::string_view const other = per_message ? "every" : "probability";
    fault.every = object.distribution("every");
    fault.probability.parts_per_billion =
        static_cast<std::uint32_t>(object.number("probability").value_or(0));
    if (object.has("every") && object.has("probability")) {
        object.one_of({"every", "probability"}, false);
    } else if (object.has(other)) {
        object.error(
            other, "SCN224",
            fmt::format("{} takes \"{}\", not \"{}\"", name_of(rules.kind), wanted, other));
    } else {
        object.one_of({wanted}, fault.enabled.parts_per_billion == 0);
    }
}

/// Reads `events` and `after`.
void read_awaited_events(ObjectReader& object, const KindRules& rules, RandomFault& fault) {
    fault.events = object.texts("events");
    fault.after = object.distribution("after");
    std::size_t index = 0;
    for (const JsonValue* item : object.list("events")) {
        if (item->is(JsonValue::Kind::string)) {
            check_event(object.findings(), item->text, item->span,
                        pointer_to(object.pointer("events"), index));
        }
        ++index;
    }
    if (object.has("events") && rules.placement == Placement::per_message) {
        object.error("events", "SCN224",
                     fmt::format("a random {} lasts from the start and cannot wait for events",
                                 name_of(rules.kind)),
                     R"(write it in faults.script, with "when")");
    } else if (object.has("after") && !object.has("events")) {
        object.error("after", "SCN224", R"("after" is the delay after an event)",
                     R"(add "events", or remove the key)");
    }
}

RandomFault read_random(Findings& findings, FaultKind kind, const JsonValue& value,
                        const std::string& pointer, const std::vector<TopicSpec>& topics) {
    ObjectReader object{findings, &value, pointer, "faults.random.KIND"};
    const KindRules& rules = rules_of(kind);
    RandomFault fault;
    fault.kind = kind;
    fault.enabled.parts_per_billion =
        static_cast<std::uint32_t>(object.number("enabled").value_or(1'000'000'000));
    check_use(object, rules);
    read_pace(object, rules, fault);
    read_awaited_events(object, rules, fault);
    if (std::optional<Distribution> lasts = object.distribution("for")) {
        fault.lasts = std::move(lasts);
    }
    each_of(object, "target", [&](const JsonValue& item, const std::string& at) {
        if (std::optional<Target> target = read_target(findings, item, at, topics)) {
            check_target(findings, rules, *target, item.span, at);
            fault.targets.push_back(std::move(*target));
        }
    });
    if (rules.topology) {
        read_random_shapes(object, fault);
    }
    std::int64_t const direction = object.number("direction").value_or(0);
    fault.any_direction = direction == 3;
    fault.direction = fault.any_direction ? Direction::both : static_cast<Direction>(direction);
    fault.arguments.only = read_only_words(object, rules);
    read_args(object, rules, topics, fault.arguments, fault.drawn);
    if (fault.enabled.parts_per_billion > 0) {
        need_argument(object, rules);
    }
    return fault;
}

}  // namespace

std::optional<Trigger> read_trigger(ObjectReader& object, bool arm,
                                    const std::vector<TopicSpec>& topics,
                                    std::vector<DrawnField>& drawn) {
    std::size_t const before = object.findings().diagnostics.size();
    Trigger trigger;
    trigger.at = duration_or(number_or_drawn(object, "at", ElementField::at, drawn));
    bool const armed = arm && object.has("arm");
    if (armed) {
        object.one_of({"when", "arm"}, false);
        trigger.kind = Trigger::Kind::arm;
        ObjectReader body = object.object("arm", "arm");
        read_arm_word(body, trigger);
        trigger.nth = static_cast<std::uint64_t>(body.number("nth").value_or(1));
    } else {
        object.one_of(arm ? std::vector<std::string_view>{"at", "when", "arm"}
                          : std::vector<std::string_view>{"at", "when"},
                      false);
    }
    if (object.has("when")) {
        trigger.kind = Trigger::Kind::when;
        ObjectReader body = object.object("when", "when");
        read_event(body, trigger);
        trigger.target = target_at(body, "target", topics);
        read_partition_of(body, topics, trigger);
        trigger.of = body.text("id").value_or("");
        trigger.nth = static_cast<std::uint64_t>(body.number("nth").value_or(1));
        trigger.not_before =
            duration_or(number_or_drawn(body, "not_before", ElementField::not_before, drawn));
        if (std::optional<std::int64_t> const not_after = body.number("not_after")) {
            trigger.not_after = Duration{*not_after};
        }
        trigger.after = duration_or(number_or_drawn(body, "after", ElementField::after, drawn));
    }
    return object.findings().diagnostics.size() == before ? std::optional{std::move(trigger)}
                                                          : std::nullopt;
}

FaultSpec read_faults(ObjectReader& scenario, const std::vector<TopicSpec>& topics) {
    ObjectReader object = scenario.object("faults", "faults");
    Findings& findings = object.findings();
    FaultSpec faults;
    std::size_t index = 0;
    for (const JsonValue* item : object.list("script")) {
        faults.script.push_back(
            read_element(findings, *item, pointer_to(object.pointer("script"), index), topics));
        ++index;
    }
    faults.swarm = object.number("swarm").value_or(0) != 0;
    ObjectReader random = object.object("random", "faults.random");
    for (const KindRules& rules : kind_rules()) {
        std::string_view const name = name_of(rules.kind);
        if (const JsonValue* const value = random.value_of(name);
            value != nullptr && rules.placement != Placement::never) {
            faults.random.push_back(
                read_random(findings, rules.kind, *value, random.pointer(name), topics));
        }
    }
    faults.heal = object.distribution("heal").value_or(faults.heal);
    ObjectReader limits = object.object("limits", "faults.limits");
    faults.limits.budget = static_cast<Budget>(limits.number("budget").value_or(0));
    faults.limits.keep_quorum = limits.number("keep_quorum").value_or(0) != 0;
    faults.limits.max_down = limits.number("max_down");
    faults.limits.max_damaged = limits.number("max_damaged");
    faults.limits.unsafe_wipe = limits.number("unsafe_wipe").value_or(0) != 0;
    faults.limits.stop_before_end = duration_or(limits.number("stop_before_end"));
    return faults;
}

}  // namespace brokersim
