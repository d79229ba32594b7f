// The keys of one scripted fault. Those after "do" depend on its kind, which Reading::rules holds.
#include "scenarios/src/format/key_tables.h"

#include <fmt/format.h>

namespace brokersim::key_tables {
namespace {

void read_script_trigger(Reading& in, Element& element) {
    element.trigger = read_trigger(in, Arming::allowed).value_or(Trigger{});
}

std::string write_script_time(const Writing& out, const Element& element) {
    return element.trigger.kind == Trigger::Kind::when ? "" : write_field(out, element.trigger.at);
}

template <Trigger::Kind kind, const Table<Trigger>& table>
std::string write_trigger(const Writing& out, const Element& element) {
    return element.trigger.kind == kind ? as_object(write_members(out, table, element.trigger))
                                        : "";
}

void read_kind(Reading& in, Element& element) {
    std::optional<std::string> const name = in.text("do");
    if (!name) {
        return;
    }
    if (std::optional<FaultKind> const kind = fault_kind_named(*name)) {
        element.kind = *kind;
        in.rules = &**kind;
        return;
    }
    std::vector<Candidate> candidates;
    for (FaultKind const kind : fault_kinds()) {
        candidates.push_back({kind->name});
    }
    ValueError error =
        unknown_word("SCN011", "unknown fault " + json_quoted(*name), *name, candidates);
    if (*name == "kill") {
        error.help = R"(write "crash")";
        error.replacement = R"("crash")";
    } else if (*name == "power_loss") {
        error.help = R"(did you mean "crash" with "args": {"kind": "power"}?)";
    }
    in.refuse("do", std::move(error));
}

std::string write_kind(const Writing& /*out*/, const Element& element) {
    return json_quoted(name_of(element.kind));
}

void read_script_target(Reading& in, Element& element) {
    std::optional<Target> aim;
    read_field(in, aim);
    if (in.rules == nullptr) {
        return;
    }
    if (aim) {
        check_target(in, *aim, in.span("target"), in.pointer("target"));
        element.target = std::move(*aim);
    } else if (in.rules->target == TargetUse::clients) {
        element.target = plain_target(TargetKind::clients);
    } else if (in.rules->target == TargetUse::members) {
        if (!in.has("target")) {
            in.error("target", "SCN013",
                     fmt::format("key \"target\" is missing: which member does {} affect?",
                                 name_of(element.kind)),
                     R"x(write "target": "member(billing)", or "member(billing/1)")x");
        }
    } else if (in.rules->target != TargetUse::brokers) {
        element.target = plain_target(TargetKind::all);
    } else if (!in.has("target")) {
        in.error("target", "SCN013",
                 fmt::format("key \"target\" is missing: which broker does {} affect?",
                             name_of(element.kind)),
                 "write \"target\": \"n1\", or a role such as \"leader(orders/0)\"");
    }
}

std::string write_script_target(const Writing& out, const Element& element) {
    TargetUse const use = element.kind->target;
    bool const all_links = use == TargetUse::links && element.target.kind == TargetKind::all;
    return use == TargetUse::none || all_links ? "" : write_field(out, element.target);
}

/// Clears the duration ("for") of a fault whose kind takes none. The error was already reported,
/// and the semantic checks must not add more.
void drop_refused_duration(Reading& in, Element& element) {
    if (in.rules == nullptr || !in.rules->has(Trait::lasts)) {
        element.lasts.reset();
    }
}

bool takes_duration(const Writing& /*out*/, const Element& element) {
    return element.kind->has(Trait::lasts);
}

bool takes_topology(const Writing& /*out*/, const Element& element) {
    return element.kind->has(Trait::topology);
}

void read_script_topology(Reading& in, Element& element) {
    if (in.rules == nullptr || read_listed_groups(in, element) || !in.rules->has(Trait::topology)) {
        return;
    }
    if (!in.has("topology")) {
        in.error("topology", "SCN013", "key \"topology\" is missing",
                 R"(write "topology": "minority", or groups)");
    } else if (std::optional<std::string> const name = in.text("topology")) {
        if (std::optional<Shape> const shape = shape_named(*name)) {
            element.shape = *shape;
        } else {
            in.error("topology", "SCN011", "unknown shape " + json_quoted(*name), shapes_help);
        }
    }
}

std::string write_script_topology(const Writing& /*out*/, const Element& element) {
    return element.shape != Shape::groups && element.kind->has(Trait::topology)
               ? json_quoted(name_of(element.shape))
               : write_listed_groups(element);
}

void read_script_direction(Reading& in, Element& element) {
    if (in.rules != nullptr) {
        read_field(in, element.direction);
    }
}

/// A random fault that is written as part of a script is still allowed to have no effect.
std::string write_may_miss(const Writing& out, const Element& element) {
    return write_field(out, is_by_chance(element));
}

void check_scripted_fault(Reading& in, Element& /*element*/) {
    if (in.rules != nullptr) {
        refuse_unsupported_keys(in);
        need_argument(in);
    }
}

// clang-format off
constexpr Key<Element> script_rows[] = {
    key<&Element::id>("id", text, "name of the fault, unique in the file").needed(),
    key<Element>("at", duration, "time from the start of the run phase; with arm: earliest time")
        .range(0, 24 * hour).drawn_as("at").read_by(read_script_trigger)
        .written_by(write_script_time),
    key<Element>("when", object, "trigger: an event")
        .written_by(write_trigger<Trigger::Kind::when, when_keys>),
    key<Element>("arm", object, "trigger: work in flight, such as a write")
        .written_by(write_trigger<Trigger::Kind::arm, arm_keys>),
    key<Element>("do", text, "kind of the fault")
        .needed().read_by(read_kind).written_by(write_kind),
    key<Element>("target", target, "brokers or clients that the fault affects; a list: all")
        .read_by(read_script_target).written_by(write_script_target),
    key<&Element::lasts>("for", duration,
        "duration; default: until a heal or the heal phase; a restart ends a downtime")
        .range(0, 24 * hour).drawn_as("for").checked_by(drop_refused_duration)
        .written_if(takes_duration),
    key<Element>("topology", any,
        "network partition: groups of brokers, or a shape; a fault of links: the two groups "
        "between which it strikes").read_by(read_script_topology).written_by(write_script_topology),
    key<&Element::direction>("direction", word,
        "direction that a network partition blocks, seen from its first group")
        .of("both in out").or_else("both").read_by(read_script_direction)
        .written_if(takes_topology),
    key<Element>("only", texts, "message faults: affect only these kinds of messages")
        .of("votes appends append_replies heartbeats snapshot_chunks produce fetch responses")
        .read_by(read_only).written_by(write_only),
    key<Element>("args", object, "arguments of this kind of fault; `scenario doc KIND` lists them")
        .read_by(read_arguments).written_by(write_arguments),
    key<&Element::may_miss>("may_miss", boolean, "true: the fault may have no effect")
        .or_else("false").written_by(write_may_miss),
};
// clang-format on

}  // namespace

constexpr Table<Element> script_keys{"faults.script[]", script_rows, check_scripted_fault};

}  // namespace brokersim::key_tables
