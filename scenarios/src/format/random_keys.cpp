// The keys of the random faults of one kind. Reading::rules holds that kind.
#include "scenarios/src/format/key_tables.h"

#include <fmt/format.h>

namespace brokersim::key_tables {
namespace {

constexpr std::int64_t any_direction = 3;  // the index of "any" among the words of "direction"

/// Calls `read` for the value of the current key, or for each item if the value is a list.
template <class Read>
void each_value(Reading& in, Read read) {
    const JsonValue* const value = in.value_of(in.key());
    if (value != nullptr && !value->is(JsonValue::Kind::list)) {
        read(*value, in.pointer(in.key()));
        return;
    }
    std::size_t index = 0;
    for (const JsonValue* item : in.list(in.key())) {
        read(*item, pointer_to(in.pointer(in.key()), index++));
    }
}

bool is_per_message(const Writing& /*out*/, const RandomFault& fault) {
    return fault.kind->placement == Placement::per_message;
}

void check_awaited_events(Reading& in, RandomFault& /*fault*/) {
    std::size_t index = 0;
    for (const JsonValue* item : in.list("events")) {
        check_event(in, *item, pointer_to(in.pointer("events"), index++));
    }
    if (in.has("events") && in.rules->placement == Placement::per_message) {
        in.error("events", "SCN224",
                 fmt::format("a random {} lasts from the start and cannot wait for events",
                             in.rules->name),
                 R"(write it in faults.script, with "when")");
    } else if (in.has("after") && !in.has("events")) {
        in.error("after", "SCN224", R"("after" is the delay after an event)",
                 R"(add "events", or remove the key)");
    }
}

void read_random_targets(Reading& in, RandomFault& fault) {
    each_value(in, [&](const JsonValue& item, const std::string& at) {
        if (std::optional<Target> aim = read_target(in.findings(), item, at, *in.topics)) {
            check_target(in, *aim, item.span, at);
            fault.targets.push_back(std::move(*aim));
        }
    });
}

std::string write_random_targets(const Writing& /*out*/, const RandomFault& fault) {
    return as_list(quoted_targets(fault.targets));
}

void read_random_shapes(Reading& in, RandomFault& fault) {
    const JsonValue* const value = in.value_of("topology");
    bool const has_shapes =
        in.rules->has(Trait::topology) && (value == nullptr || value->items.empty() ||
                                           !value->items.front().is(JsonValue::Kind::list));
    if (!has_shapes) {
        read_listed_groups(in, fault);
        return;
    }
    each_value(in, [&](const JsonValue& item, const std::string& at) {
        bool const is_word = item.is(JsonValue::Kind::string);
        if (std::optional<Shape> const shape = is_word ? shape_named(item.text) : std::nullopt) {
            fault.shapes.push_back(*shape);
        } else {
            in.findings().error(item.span, at, is_word ? "SCN011" : "SCN012",
                                "a random partition takes a shape, a list of shapes, or groups",
                                shapes_help);
        }
    });
    if (fault.shapes.empty()) {
        fault.shapes.push_back(Shape::one);
    }
}

std::string write_random_shapes(const Writing& /*out*/, const RandomFault& fault) {
    std::vector<std::string> names;
    for (Shape const shape : fault.shapes) {
        names.push_back(json_quoted(name_of(shape)));
    }
    return names.empty() ? write_listed_groups(fault) : as_list(names);
}

void read_random_direction(Reading& in, RandomFault& fault) {
    std::int64_t const direction = read_number(in).value_or(0);
    fault.any_direction = direction == any_direction;
    fault.direction = fault.any_direction ? Direction::both : from_number<Direction>(direction);
}

std::string write_random_direction(const Writing& out, const RandomFault& fault) {
    std::int64_t const direction = fault.any_direction ? any_direction : to_number(fault.direction);
    return fault.kind->has(Trait::topology) ? write_number(out, direction) : "";
}

/// The key "probability" of a random fault replaces the argument of that name.
std::string write_random_arguments(const Writing& out, const RandomFault& fault) {
    Element arguments = fault;
    arguments.set(arg::probability, arg::always);
    return is_per_message(out, fault) && fault.kind->args.size() == 1
               ? ""
               : write_arguments(out, arguments);
}

/// Checks that a random fault has "probability" if its kind acts per message, and "every"
/// otherwise. A fault with "enabled": 0 needs neither key, and no arguments.
void check_random_fault(Reading& in, RandomFault& fault) {
    bool const never = fault.enabled.parts_per_billion == 0;
    bool const per_message = in.rules->placement == Placement::per_message;
    std::string_view const wanted = per_message ? "probability" : "every";
    std::string_view const other = per_message ? "every" : "probability";
    if (in.has("every") && in.has("probability")) {
        in.one_of({"every", "probability"}, false);
    } else if (in.has(other)) {
        in.error(other, "SCN224",
                 fmt::format("{} takes \"{}\", not \"{}\"", name_of(fault.kind), wanted, other));
    } else {
        in.one_of({wanted}, never);
    }
    refuse_unsupported_keys(in);
    if (!never) {
        need_argument(in);
    }
}

// clang-format off
constexpr Key<RandomFault> random_rows[] = {
    key<&RandomFault::enabled>("enabled", probability,
        "probability that a seed has this kind of fault").range(0, 1'000'000'000).or_else("1"),
    key<&RandomFault::every>("every", duration,
        "time between two such faults; a run has at most 10,000, and 8 of create_topic")
        .range(0, 24 * hour),
    key<&RandomFault::from>("from", duration, "start of the window in which these faults begin")
        .range(0, 24 * hour).or_else("0s").omitted(Omit::if_default),
    key<&RandomFault::until>("until", duration, "its end; default: that of the run phase")
        .range(0, 24 * hour),
    key<&RandomFault::probability>("probability", probability, "probability per message")
        .range(0, 1'000'000'000).written_if(is_per_message),
    key<&RandomFault::events>("events", texts,
        "probes or events: each fault draws one, and waits for it until the time of the next "
        "fault; a fault that strikes brokers then has the default target source")
        .checked_by(check_awaited_events),
    key<&RandomFault::after>("after", duration, "with events: delay after the event; default: none")
        .range(0, 24 * hour),
    key<&RandomFault::length>("for", duration, "duration of each fault").range(0, 24 * hour),
    key<RandomFault>("target", any,
        "brokers or clients that the fault affects; one of a list is drawn, and may be a list")
        .read_by(read_random_targets).written_by(write_random_targets),
    key<RandomFault>("topology", any, "groups as in a script, or a shape; one of a list is drawn")
        .read_by(read_random_shapes).written_by(write_random_shapes),
    key<RandomFault>("direction", word, "direction that a network partition blocks; any: drawn")
        .of("both in out any").or_else("both").read_by(read_random_direction)
        .written_by(write_random_direction),
    key<RandomFault>("only", texts, "message faults: affect only these kinds of messages")
        .of("votes appends append_replies heartbeats snapshot_chunks produce fetch responses")
        .read_by([](Reading& in, RandomFault& fault) { read_only(in, fault); })
        .written_by([](const Writing& out, const RandomFault& f) { return write_only(out, f); }),
    key<RandomFault>("args", object, "arguments of this kind of fault")
        .read_by([](Reading& in, RandomFault& fault) { read_arguments(in, fault); })
        .written_by(write_random_arguments),
};
// clang-format on

}  // namespace

constexpr Table<RandomFault> random_keys{"faults.random.KIND", random_rows, check_random_fault};

}  // namespace brokersim::key_tables
