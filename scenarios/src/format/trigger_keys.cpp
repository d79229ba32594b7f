// The keys of triggers: "when" waits for an event, and "arm" for work in flight.
#include "broker_core/base/probes.h"
#include "scenarios/src/format/key_tables.h"
#include "scenarios/src/format/properties.h"
#include "scenarios/src/format/systems.h"
#include "scenarios/writer.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace brokersim::key_tables {
namespace {

/// In the order of ArmOn.
constexpr std::array<std::string_view, 11> arm_words = {
    "io_submit", "io_done",    "write",       "sync",     "group_window", "queued_request",
    "recovery",  "unsent_ack", "replication", "snapshot", "shutdown"};

void check_awaited_event(Reading& in, Trigger& trigger) {
    if (const JsonValue* const event = in.value_of("event")) {
        check_event(in, *event, in.pointer("event"));
    }
    if (const JsonValue* const nth = in.value_of("nth");
        is_condition(trigger.event) && nth != nullptr && nth->text != "1") {
        in.error("nth", "SCN224", "a fault strikes when its condition first holds",
                 "remove the key");
    }
}

void read_partition_key(Reading& in, Trigger& trigger) {
    if (const JsonValue* const value = in.value_of("partition")) {
        trigger.partition =
            read_partition(in.findings(), *value, in.pointer("partition"), *in.topics);
        trigger.partition_text = in.text("partition").value_or("");
    }
    auto const events = partition_events();
    if (in.has("partition") && std::ranges::find(events, trigger.event) == events.end()) {
        in.error("partition", "SCN224",
                 fmt::format("event {} does not belong to a partition", json_quoted(trigger.event)),
                 fmt::format("events that do: {}", fmt::join(events, " ")));
    }
}

void read_work(Reading& in, Trigger& trigger) {
    std::optional<std::string> const work = in.text("on");
    if (!work) {
        return;
    }
    if (auto const* const found = std::ranges::find(arm_words, *work); found != arm_words.end()) {
        trigger.on = from_number<ArmOn>(found - arm_words.begin());
        return;
    }
    in.refuse("on", unknown_word("SCN229", "unknown work in flight " + json_quoted(*work), *work,
                                 candidates_of(arm_words),
                                 fmt::format("words are {}", fmt::join(arm_words, ", "))));
}

std::string write_work(const Writing& /*out*/, const Trigger& trigger) {
    return json_quoted(name_of(trigger.on));
}

// clang-format off
constexpr Key<Trigger> when_rows[] = {
    key<&Trigger::event>("event", text,
        "a probe, an event of the simulation such as node_down or step_done, or a condition such "
        "as \"replica_lag(orders/0) >= 100\"")
        .needed().checked_by(check_awaited_event),
    key<&Trigger::target>("target", target, "broker on which the event happens"),
    key<&Trigger::partition_text>("partition", text,
        "partition of the event, as topic/number; only for events that have one")
        .read_by(read_partition_key),
    key<&Trigger::of>("id", text, "id of the fault, or for step_done of the step"),
    key<&Trigger::nth>("nth", integer, "which occurrence, from 1")
        .range(1, 1'000'000'000).or_else("1"),
    key<&Trigger::not_before>("not_before", duration,
        "earliest time, from the start of the run phase")
        .range(0, 24 * hour).or_else("0s").drawn_as("when/not_before"),
    key<&Trigger::not_after>("not_after", duration, "latest time of the event; default: none")
        .range(0, 24 * hour),
    key<&Trigger::after>("after", duration, "delay after the event")
        .range(0, 24 * hour).or_else("0s").drawn_as("when/after"),
};

constexpr Key<Trigger> arm_rows[] = {
    key<Trigger>("on", text, "work in flight").needed().read_by(read_work).written_by(write_work),
    key<&Trigger::nth>("nth", integer, "io_submit, io_done: which operation, from 1")
        .range(1, 1'000'000'000).or_else("1"),
    key<&Trigger::not_after>("not_after", duration, "end of the wait; default: none")
        .range(0, 24 * hour),
};
// clang-format on

}  // namespace

constexpr Table<Trigger> when_keys{"when", when_rows};
constexpr Table<Trigger> arm_keys{"arm", arm_rows};

void check_event(Reading& in, const JsonValue& event, const std::string& pointer) {
    Findings& findings = in.findings();
    if (event.is(JsonValue::Kind::string) && is_condition(event.text)) {
        if (auto const condition = parse_condition(event.text, *in.topics); !condition) {
            findings.add(event.span, pointer, condition.error());
        } else if (condition->is_summary()) {
            findings.error(event.span, pointer, "SCN238",
                           fmt::format("{} is known only at the end", condition->last_known()));
        } else if (condition->is_against_before) {
            findings.error(event.span, pointer, "SCN238",
                           "only an expectation has a window, and so a time before it");
        }
        return;
    }
    std::vector<std::string_view> events = system_probes();
    events.append_range(world_events());
    if (!event.is(JsonValue::Kind::string) || broker::probe_named(event.text) ||
        std::ranges::find(events, event.text) != events.end()) {
        return;
    }
    std::vector<Candidate> candidates = candidates_of(events);
    for (std::string_view const name : broker::probe_names) {
        candidates.push_back({name});
    }
    findings.add(
        event.span, pointer,
        unknown_word("SCN229", "unknown event " + json_quoted(event.text), event.text, candidates));
}

std::optional<Trigger> read_trigger(Reading& in, Arming arming) {
    std::size_t const before = in.findings().diagnostics.size();
    Trigger trigger;
    read_field(in, trigger.at);
    if (arming == Arming::refused) {
        in.one_of({"at", "when"}, false);
    } else if (!in.has("arm")) {
        in.one_of({"at", "when", "arm"}, false);
    } else {
        in.one_of({"when", "arm"}, false);
        trigger.kind = Trigger::Kind::arm;
        read_inner(in, "arm", arm_keys, trigger);
    }
    if (in.has("when")) {
        trigger.kind = Trigger::Kind::when;
        read_inner(in, "when", when_keys, trigger);
    }
    return in.findings().diagnostics.size() == before ? std::optional{std::move(trigger)}
                                                      : std::nullopt;
}

}  // namespace brokersim::key_tables

std::string_view brokersim::name_of(ArmOn on) {
    return key_tables::arm_words[static_cast<std::size_t>(on)];
}
