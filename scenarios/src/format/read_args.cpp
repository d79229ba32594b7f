// Reads the arguments of each kind, with their defaults, and reports required ones that are
// missing.
#include "scenarios/src/format/read_args.h"

#include "scenarios/src/format/targets.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace brokersim {
namespace {

constexpr std::uint32_t default_slow_factor = 10;

/// The default of `by` for each kind.
Duration default_by(FaultKind kind) {
    constexpr std::int64_t ms = 1'000'000;
    if (kind == FaultKind::reorder) {
        return Duration{5 * ms};
    }
    if (kind == FaultKind::slow_cpu || kind == FaultKind::late_timer) {
        return Duration{ms};
    }
    if (kind == FaultKind::rolling_restart || kind == FaultKind::flap) {
        return Duration{500 * ms};
    }
    if (kind == FaultKind::clock_forward) {
        return Duration{3'600'000 * ms};
    }
    return Duration{kind == FaultKind::clock_back ? 1'000 * ms : 0};
}

/// The texts for a missing required argument.
struct NeededArgument {
    std::string_view name;
    std::string_view what;
    std::string_view example;
};
constexpr std::array needed_arguments = {
    NeededArgument{"by", "how much delay to add", R"("50ms")"},
    NeededArgument{"offset", "how far the clock is ahead", R"("10m")"},
    NeededArgument{"ppm", "how much faster, in parts per million", "50000"},
};

void refuse_other_args(ObjectReader& args, const KindRules& rules) {
    for (const KeyRow* row : keys_of("args")) {
        if (row->key != "comment" && args.has(row->key) && !has_word(rules.args, row->key)) {
            args.error(row->key, "SCN224",
                       fmt::format("{} has no argument \"{}\"", name_of(rules.kind), row->key),
                       fmt::format("its arguments are: {}", rules.args));
        }
    }
}

}  // namespace

Duration duration_or(std::optional<std::int64_t> nanoseconds, Duration absent) {
    return nanoseconds ? Duration{*nanoseconds} : absent;
}

std::optional<std::int64_t> number_or_drawn(ObjectReader& object, std::string_view key,
                                            ElementField field, std::vector<DrawnField>& drawn) {
    std::optional<Distribution> value = object.distribution(key);
    if (!value) {
        return std::nullopt;
    }
    std::int64_t const smallest = value->smallest();
    if (value->kind() != Distribution::Kind::fixed) {
        drawn.push_back({field, std::move(*value)});
    }
    return smallest;
}

void read_args(ObjectReader& object, const KindRules& rules, const std::vector<TopicSpec>& topics,
               Element& element, std::vector<DrawnField>& drawn) {
    element.by = default_by(rules.kind);
    bool const slows = has_word(rules.args, "factor");
    element.factor = slows ? default_slow_factor : 1U;
    if (rules.args.empty()) {
        return;
    }
    ObjectReader args = object.object("args", "args");
    refuse_other_args(args, rules);
    element.crash = static_cast<CrashKind>(
        args.number("kind").value_or(static_cast<std::int64_t>(CrashKind::mixed)));
    element.crash_shape = static_cast<CrashShape>(args.number("shape").value_or(0));
    element.grace =
        duration_or(number_or_drawn(args, "grace", ElementField::grace, drawn), Duration{-1});
    element.factor = static_cast<std::uint32_t>(
        number_or_drawn(args, "factor", ElementField::factor, drawn).value_or(element.factor));
    element.point = static_cast<ResetPoint>(
        args.number("point").value_or(static_cast<std::int64_t>(ResetPoint::any)));
    element.bytes_per_second =
        static_cast<std::uint32_t>(args.number("bytes_per_second").value_or(100'000));
    element.queue = static_cast<std::uint32_t>(args.number("queue").value_or(8));
    element.offset = duration_or(args.number("offset"));
    element.ppm = static_cast<std::int32_t>(args.number("ppm").value_or(0));
    element.times = static_cast<std::uint32_t>(args.number("times").value_or(3));
    element.counts_suspend = args.number("counts_suspend").value_or(0) != 0;
    element.graceful = args.number("graceful").value_or(1) != 0;
    element.waits = args.number("waits").value_or(1) != 0;
    element.keeps_identity = args.number("keeps_identity").value_or(0) != 0;
    element.bytes = static_cast<std::uint64_t>(
        args.number("bytes").value_or(static_cast<std::int64_t>(element.bytes)));
    element.declared = args.number("declared").value_or(1) != 0;
    element.age = duration_or(args.number("age"));
    element.then_power = args.number("then_power").value_or(0) != 0;
    element.retract = args.number("retract").value_or(0) != 0;
    element.full_at = static_cast<FullAt>(args.number("full_at").value_or(0));
    element.strikes = static_cast<Strikes>(args.number("strikes").value_or(0));
    element.during = static_cast<During>(args.number("during").value_or(0));
    element.nth = static_cast<std::uint32_t>(args.number("nth").value_or(1));
    element.damage_at = static_cast<DamageAt>(args.number("damage_at").value_or(0));
    element.asks_early = args.number("asks_early").value_or(0) != 0;
    element.error_at = static_cast<ErrorAt>(args.number("error_at").value_or(0));
    element.reassigns = args.number("reassigns").value_or(0) != 0;
    element.gives_up = args.number("gives_up").value_or(0) != 0;
    element.while_up = args.number("while_up").value_or(0) != 0;
    element.lost_at = static_cast<LostAt>(args.number("lost_at").value_or(0));
    element.heals = args.text("fault").value_or("");
    element.topic = args.text("topic").value_or("");
    if (element.topic.size() > 32'000) {  // the length of a string has 15 bits on the wire
        args.error("topic", "SCN014", "this topic name is too long for Kafka's protocol");
    }
    element.percent = static_cast<std::uint32_t>(args.number("percent").value_or(element.percent));
    if (const JsonValue* const partition = args.value_of("partition")) {
        element.partition =
            read_partition(args.findings(), *partition, args.pointer("partition"), topics);
        element.partition_text = args.text("partition").value_or("");
    }
    if (has_word(rules.args, "probability")) {
        element.probability.parts_per_billion =
            static_cast<std::uint32_t>(args.number("probability").value_or(1'000'000'000));
    }
    element.by = duration_or(number_or_drawn(args, "by", ElementField::by, drawn), element.by);
}

void need_argument(ObjectReader& object, const KindRules& rules) {
    std::string_view const name = needed_argument(rules.kind);
    const JsonValue* const args = object.value_of("args");
    if (name.empty() || object.findings().broken(object.pointer("args")) ||
        (args != nullptr && args->find(name) != nullptr)) {
        return;
    }
    auto const* const needed =
        std::find_if(needed_arguments.begin(), needed_arguments.end(),
                     [&](const NeededArgument& one) { return one.name == name; });
    object.error("args", "SCN013",
                 fmt::format("argument \"{}\" is missing: {}", needed->name, needed->what),
                 fmt::format(R"(write "args": {{"{}": {}}})", needed->name, needed->example));
}

}  // namespace brokersim
