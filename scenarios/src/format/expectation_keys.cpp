// The keys of one item of expect.that.
#include "scenarios/src/format/key_tables.h"

#include <fmt/format.h>

namespace brokersim::key_tables {
namespace {

using When = Expectation::When;

std::optional<Condition> condition_at(Reading& in, const JsonValue& text, const std::string& at) {
    std::expected<Condition, ValueError> parsed = parse_condition(text.text, *in.topics);
    if (!parsed) {
        in.findings().add(text.span, at, std::move(parsed.error()));
        return std::nullopt;
    }
    return std::move(*parsed);
}

template <When when>
void read_condition(Reading& in, Expectation& expectation) {
    if (!in.text(in.key())) {
        return;
    }
    expectation.when = when;
    expectation.condition =
        condition_at(in, *in.value_of(in.key()), in.pointer(in.key())).value_or(Condition{});
    if (const Condition& read = expectation.condition;
        read.row != nullptr && read.is_summary() && when != When::at_end) {
        in.error(in.key(), "SCN238", fmt::format("{} is known only at the end", read.last_known()),
                 R"(write "at_end"; "from", "until" and "every" choose the messages that count)");
    }
}

template <When when>
std::string write_condition(const Writing& /*out*/, const Expectation& expectation) {
    return expectation.when == when ? json_quoted(expectation.condition.text) : "";
}

Cue read_cue(Reading& in) {
    Cue cue{.text = in.text(in.key()).value_or("")};
    if (is_condition(cue.text)) {
        check_event(in, *in.value_of(in.key()), in.pointer(in.key()));
        if (auto condition = parse_condition(cue.text, *in.topics)) {
            cue.condition = std::move(*condition);
        }
    } else {
        cue.is_end = cue.text.starts_with("end(") && cue.text.ends_with(')');
        cue.id = cue.is_end ? cue.text.substr(4, cue.text.size() - 5) : cue.text;
    }
    return cue;
}

void read_after(Reading& in, Expectation& expectation) {
    expectation.after = read_cue(in);
}

std::string write_after(const Writing& out, const Expectation& expectation) {
    return write_field(out, expectation.after.text);
}

void read_then(Reading& in, Expectation& expectation) {
    expectation.then = read_cue(in);
    if (in.has("then") && (!in.has("after") || !is_condition(expectation.then.text))) {
        in.error("then", "SCN238", R"("then" is a condition that follows the moment in "after")");
    }
}

std::string write_then(const Writing& out, const Expectation& expectation) {
    return write_field(out, expectation.then.text);
}

void read_until(Reading& in, Expectation& expectation) {
    const JsonValue* const value = in.value_of("until");
    if (value != nullptr && value->is(JsonValue::Kind::string) && value->text >= "A") {
        expectation.until_cue = read_cue(in);  // a duration begins with a digit
    } else {
        read_field(in, expectation.until);
    }
}

std::string write_until(const Writing& out, const Expectation& expectation) {
    return expectation.until ? json_quoted(write_duration(expectation.until->nanoseconds()))
                             : write_field(out, expectation.until_cue.text);
}

void read_within(Reading& in, Expectation& expectation) {
    if (in.has("within")) {
        read_field(in, expectation.until);
        expectation.until = expectation.from + expectation.until.value_or(Duration{});
    }
}

void check_expectation(Reading& in, Expectation& expectation) {
    in.one_of({"at_end", "always", "never", "once"}, false);
    in.one_of({"until", "within"}, true);
    if (in.has("every") && expectation.when != When::at_end) {
        in.error("every", "SCN238", "only at_end can be judged for slices");
    }
    if (in.has("until") && expectation.until && *expectation.until <= expectation.from) {
        in.error("until", "SCN206", "the window ends before it begins",
                 R"("until" counts from the same moment as "from"; "within" is a length)");
    }
}

// clang-format off
constexpr Key<Expectation> expectation_rows[] = {
    key<Expectation>("at_end", text,
        "a condition that holds at the end of the window; by default a state is read once the "
        "cluster has settled")
        .read_by(read_condition<When::at_end>).written_by(write_condition<When::at_end>),
    key<Expectation>("always", text, "a condition that holds throughout the window")
        .read_by(read_condition<When::always>).written_by(write_condition<When::always>),
    key<Expectation>("never", text, "a condition that holds at no moment of the window")
        .read_by(read_condition<When::never>).written_by(write_condition<When::never>),
    key<Expectation>("once", text,
        "a condition that holds at some moment of the window; by default before the cluster has "
        "settled")
        .read_by(read_condition<When::once>).written_by(write_condition<When::once>),
    key<Expectation>("after", text,
        "the moment from which the window counts: the id of a scripted fault, end(ID) of a fault "
        "or step, or a condition; default: the start of the run phase")
        .read_by(read_after).written_by(write_after),
    key<Expectation>("then", text,
        "a condition; the window counts from the first moment since after at which it holds")
        .read_by(read_then).written_by(write_then),
    key<&Expectation::from>("from", duration, "start of the window")
        .range(0, 24 * hour).or_else("0s").omitted(Omit::if_default),
    key<Expectation>("until", duration,
        "end of the window, or a moment as in after; default: the end of the run phase")
        .range(0, 24 * hour).read_by(read_until).written_by(write_until),
    key<Expectation>("within", duration, "length of the window, instead of until")
        .range(1, 24 * hour).read_by(read_within),
    key<&Expectation::every>("every", duration,
        "cuts the window into slices of this length; at_end must hold for each whole one")
        .range(1'000'000, 24 * hour),
    key<&Expectation::in_seeds>("in_seeds", probability,
        "share of the seeds in which it must hold; below 1, no single seed fails by it")
        .range(1, 1'000'000'000).or_else("1").omitted(Omit::if_default),
};
// clang-format on

}  // namespace

constexpr Table<Expectation> expectation_keys{"expect.that[]", expectation_rows, check_expectation};

void read_expectations(Reading& in, ExpectSpec& expect) {
    for (const JsonValue* item : in.list("that")) {
        std::string const at = pointer_to(in.pointer("that"), expect.that.size());
        Expectation& expectation = expect.that.emplace_back();
        if (!item->is(JsonValue::Kind::string)) {
            read_object(in.inner({in.findings(), item, at, expectation_keys.place}),
                        expectation_keys, expectation);
            continue;
        }
        expectation.condition = condition_at(in, *item, at).value_or(Condition{});
        if (const MeasureRow* const row = expectation.condition.row;
            row != nullptr && row->kind == MeasureRow::Kind::level) {
            in.findings().error(item->span, at, "SCN238",
                                fmt::format("{} changes during a run, so say when this must hold",
                                            expectation.condition.name),
                                fmt::format(R"(write {{"always": {0}}} or {{"at_end": {0}}})",
                                            json_quoted(item->text)));
        }
    }
}

}  // namespace brokersim::key_tables
