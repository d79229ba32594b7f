// The table of measurements, and the parser of NAME[(SUBJECT)] RELATION VALUE.
#include "scenarios/src/format/condition.h"

#include "broker_core/base/probes.h"
#include "scenarios/src/format/key_tables.h"
#include "scenarios/src/format/properties.h"
#include "scenarios/src/format/systems.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <bit>
#include <ranges>

namespace brokersim {
namespace {

// clang-format off
constexpr auto measure_rows = [] {
    using enum Measure;
    using enum MeasureRow::Kind;
    using enum MeasureRow::Of;
    using enum MeasureUnit;
    return std::to_array<MeasureRow>({
        {"p50_latency", latency, summary, duration, partition,
         "the median time from the send of a message until its producer has an answer or gives up",
         500},
        {"p90_latency", latency, summary, duration, partition, "the same for 90 % of them", 900},
        {"p95_latency", latency, summary, duration, partition, "the same for 95 %", 950},
        {"p99_latency", latency, summary, duration, partition, "the same for 99 %", 990},
        {"p999_latency", latency, summary, duration, partition, "the same for 99.9 %", 999},
        {"max_latency", latency, total, duration, partition, "the longest such time", 1000},
        {"p50_delivery_time", delivery_time, summary, duration, partition,
         "the median time from the send of a message until a consumer first receives it", 500},
        {"p99_delivery_time", delivery_time, summary, duration, partition, "the same for 99 %",
         990},
        {"max_delivery_time", delivery_time, total, duration, partition, "the longest such time",
         1000},
        {"ack_gap", ack_gap, total, duration, partition,
         "the longest time for which a partition left its waiting producers without an "
         "acknowledgement"},
        {"throughput", throughput, summary, rate, partition,
         "the messages acknowledged in the window, divided by its length"},
        {"ack_rate", ack_rate, level, rate, partition,
         "the messages acknowledged in the last second; it has a value from 1 s on"},
        {"acked", acked, total, count, partition, "the messages that were acknowledged"},
        {"failed", failed, total, count, partition,
         "the messages that their producer gave up, whether stored or not"},
        {"failed_share", failed_share, summary, share, partition, "their share of all messages"},
        {"lost", lost, summary, count, partition,
         "the acknowledged messages that the final read lacks, legally or not; not those that "
         "retention deleted"},
        {"duplicates", duplicates, summary, count, partition,
         "the further copies of messages in the final read, legal or not"},
        {"lag", lag, level, count, group,
         "the records behind those that a group has last handled, over all partitions; without "
         "groups, behind those that a consumer has last read"},
        {"redelivered", redelivered, total, count, group,
         "the records that a group has handled again"},
        {"rebalances", rebalances, total, count, group, "the new generations of a group"},
        {"unowned", unowned, level, count, group,
         "the partitions with messages that no member of a group owns"},
        {"members", members, level, count, group,
         "the members that have joined, and have not left or crashed"},
        {"elections", elections, total, count, partition, "the elections that a broker has won"},
        {"leader", leader, level, brokers, partition, "the leader with the highest term, or none"},
        {"voters", voters, level, brokers, partition,
         "the voters; during a joint change, those of both sets"},
        {"leaderships", leaderships, level, count, broker, "the partitions that a broker leads"},
        {"up", up, level, brokers, nothing, "the brokers that run and have finished recovery"},
        {"in_sync", in_sync, level, brokers, partition,
         "the in-sync replicas, as the leader reports them; none without a leader"},
        {"under_replicated", under_replicated, level, count, nothing,
         "the partitions with fewer in-sync replicas than voters"},
        {"learners", learners, level, brokers, partition, "the learners"},
        {"replica_lag", replica_lag, level, count, partition,
         "the log entries by which the slowest voter, running or not, is behind the leader"},
        {"disk_use", disk_use, level, size, broker, "the bytes that the files of a broker take"},
    });
}();
constexpr MeasureRow event_row{"", Measure::event, MeasureRow::Kind::total, MeasureUnit::count,
                               MeasureRow::Of::partition_or_broker, ""};
constexpr MeasureRow own_row{"", Measure::own, MeasureRow::Kind::level, MeasureUnit::count,
                             MeasureRow::Of::broker, ""};
// clang-format on

/// In the order of Relation.
constexpr std::array<std::string_view, 8> relation_signs = {
    "<=", ">=", "==", "!=", "<", ">", "in ", "has "};

std::string_view without_blanks(std::string_view text) {
    text.remove_prefix(std::min(text.find_first_not_of(' '), text.size()));
    return text.substr(0, text.find_last_not_of(' ') + 1);
}

class ConditionParser {
public:
    ConditionParser(std::string_view text, const std::vector<TopicSpec>& topics)
        : text_{text}, topics_{topics} {
        parsed_.text = text;
    }

    std::expected<Condition, ValueError> parse() && {
        std::optional<ValueError> const error = take_name()
                                                    .or_else([this] { return take_subject(); })
                                                    .or_else([this] { return take_relation(); })
                                                    .or_else([this] { return take_value(); });
        if (error) {
            return std::unexpected{*error};
        }
        return std::move(parsed_);
    }

private:
    using Error = std::optional<ValueError>;
    using Of = MeasureRow::Of;

    /// Turns the correction of one part of the text into one of the whole text.
    [[nodiscard]] ValueError about(std::string_view part, ValueError error) const {
        if (error.replacement.starts_with('"')) {
            error.replacement = json_quoted(std::string{text_}.replace(
                static_cast<std::size_t>(part.data() - text_.data()), part.size(),
                error.replacement.substr(1, error.replacement.size() - 2)));
        }
        return error;
    }
    std::string_view take(std::size_t length) {
        std::string_view const taken = rest_.substr(0, length);
        rest_ = without_blanks(rest_.substr(taken.size()));
        return taken;
    }

    Error take_name() {
        std::string_view const name = take(rest_.find_first_of("(<>=! "));
        parsed_.name = name;
        std::vector<std::string_view> events = system_probes();
        events.append_range(world_events());
        events.append_range(broker::probe_names);
        auto const* const row = std::ranges::find(measure_rows, name, &MeasureRow::name);
        parsed_.row = row != measure_rows.end()                            ? row
                      : std::ranges::contains(system_measurements(), name) ? &own_row
                      : std::ranges::contains(events, name)                ? &event_row
                                                                           : nullptr;
        if (parsed_.row != nullptr) {
            return std::nullopt;
        }
        std::vector names{std::from_range, measure_rows | std::views::transform(&MeasureRow::name)};
        names.append_range(system_measurements());
        names.append_range(events);
        return about(name,
                     key_tables::unknown_word("SCN238", "unknown measurement " + json_quoted(name),
                                              name, key_tables::candidates_of(names),
                                              "`brokersim scenario doc measurements` lists them"));
    }

    Error take_subject() {
        if (!rest_.starts_with('(')) {
            return std::nullopt;
        }
        std::size_t const close = rest_.substr(0, rest_.find_first_of("<>=! ")).rfind(')');
        if (close == std::string_view::npos || close == 1) {
            return ValueError{"SCN238", "the brackets behind the name are empty, or not closed"};
        }
        std::string_view const subject = take(close + 1).substr(1, close - 1);
        parsed_.subject = subject;
        Of of = parsed_.row->of;
        if (of == Of::partition_or_broker) {
            bool const has_partition = std::ranges::contains(partition_events(), parsed_.name);
            of = has_partition && subject.contains('/') ? Of::partition : Of::broker;
        }
        if (parsed_.row->of == Of::partition &&
            std::ranges::contains(topics_, subject, &TopicSpec::name)) {
            parsed_.is_of_topic = true;
            return std::nullopt;
        }
        if (of == Of::partition) {
            auto const partition = parse_partition(subject, topics_);
            parsed_.partition = partition.value_or(0);
            return partition ? Error{} : about(subject, partition.error());
        }
        if (auto target = parse_target(subject, topics_);
            of == Of::broker && target &&
            (parsed_.row == &event_row ? is_definite(*target) : target->kind == TargetKind::node)) {
            parsed_.broker = std::move(*target);
        } else if (of != Of::group) {
            return ValueError{"SCN238",
                              fmt::format("{} is not measured for {}", parsed_.name, subject),
                              of == Of::broker ? fmt::format("write {}(n1)", parsed_.name)
                                               : "leave the brackets out"};
        }
        return std::nullopt;
    }

    Error take_relation() {
        auto const* const sign = std::ranges::find_if(
            relation_signs, [this](std::string_view one) { return rest_.starts_with(one); });
        if (sign == relation_signs.end()) {
            return about(rest_.substr(0, 1),
                         {"SCN238", "a comparison is missing behind " + parsed_.name,
                          "write <=, <, >=, >, == or !=; for brokers also in or has",
                          rest_.starts_with("= ") ? R"("==")" : ""});
        }
        take(sign->size());
        parsed_.relation = static_cast<Relation>(sign - relation_signs.begin());
        return std::nullopt;
    }

    Error take_value() {
        bool const is_number = !rest_.empty() && rest_.front() >= '0' && rest_.front() <= '9';
        if (parsed_.row->unit == MeasureUnit::brokers && !is_number) {
            return take_brokers();
        }
        if (parsed_.relation >= Relation::in) {
            return ValueError{"SCN238", "in and has compare brokers, and no numbers"};
        }
        MeasureUnit const unit = parsed_.unit();
        constexpr std::array types = {ValueType::integer, ValueType::duration, ValueType::size,
                                      ValueType::rate, ValueType::probability};
        bool const is_percent = unit == MeasureUnit::share && rest_.ends_with('%');
        std::string_view const number = without_blanks(rest_.substr(0, rest_.size() - is_percent));
        bool const is_bare = is_number && number.find_first_not_of("0123456789.") == number.npos;
        if (is_bare != (unit == MeasureUnit::count || unit == MeasureUnit::share) || !is_number ||
            (unit == MeasureUnit::share && !is_percent)) {
            return wrong_unit();
        }
        // A percentage is read as a time, which has enough decimals.
        auto const bound = read_scalar(
            {.key = parsed_.name,
             .type = is_percent ? ValueType::duration : types.at(std::to_underlying(unit)),
             .high = INT64_MAX / 2},
            {.kind = unit == MeasureUnit::count ? JsonValue::Kind::number : JsonValue::Kind::string,
             .text = std::string{number} + (is_percent ? "ms" : "")});
        if (!bound) {
            return bound.error().replacement.empty() ? wrong_unit() : about(rest_, bound.error());
        }
        parsed_.bound = *bound * (is_percent ? 10 : 1);
        return std::nullopt;
    }

    [[nodiscard]] ValueError wrong_unit() const {
        constexpr std::array examples = {"a whole number, such as 3", "a time, such as 200ms",
                                         "a size, such as 64KiB", "a rate, such as 100/s",
                                         "a percentage, such as 1%"};
        return {"SCN238", fmt::format("{} cannot be {}", parsed_.name, json_quoted(rest_)),
                fmt::format("write {}", examples.at(std::to_underlying(parsed_.unit())))};
    }

    Error take_brokers() {
        parsed_.brokers.emplace();
        if (rest_.starts_with('[') && rest_.ends_with(']')) {
            rest_ = without_blanks(rest_.substr(1, rest_.size() - 2));
        }
        bool const is_ordered = parsed_.relation < Relation::in &&
                                parsed_.relation != Relation::equal &&
                                parsed_.relation != Relation::differs;
        if (is_ordered || rest_.empty()) {
            return ValueError{"SCN238", parsed_.name + " needs a number here, or other signs",
                              "compare brokers with ==, !=, in or has: == n1, n2"};
        }
        take(rest_ == "none" ? rest_.size() : 0);
        while (!rest_.empty()) {
            std::string_view const word = take(rest_.find_first_of(", "));
            take(rest_.starts_with(',') ? 1 : 0);
            if (word == "none") {
                return ValueError{"SCN238", "none cannot stand beside brokers",
                                  "leave it out: without a broker, != does not count as met"};
            }
            auto target = parse_target(word, topics_);
            if (!target) {
                return about(word, target.error());
            }
            if (!is_definite(*target)) {
                return ValueError{"SCN238", fmt::format("{} names no definite brokers", word),
                                  "write n1, zone(a), same(FAULT), leader(orders/0), all or none"};
            }
            parsed_.brokers->push_back(std::move(*target));
        }
        return std::nullopt;
    }

    static bool is_definite(const Target& target) {
        using enum TargetKind;
        return std::ranges::contains(
                   std::array{node, all, leader, followers, voters, same, coordinator},
                   target.kind) ||
               (target.kind == zone && !target.id.empty());
    }

    std::string_view text_;
    const std::vector<TopicSpec>& topics_;
    std::string_view rest_ = without_blanks(text_);
    Condition parsed_;
};

/// value / unit with up to three decimals, rounded up.
std::string in_units(std::int64_t value, std::int64_t unit, std::string_view sign) {
    std::int64_t const thousandths = (value + unit / 1000 - 1) / (unit / 1000);
    std::string text = fmt::format("{}.{:03}", thousandths / 1000, thousandths % 1000);
    text.erase(text.find_last_not_of('0') + 1);
    return text.substr(0, text.size() - text.ends_with('.')) + std::string{sign};
}

}  // namespace

std::span<const MeasureRow> measure_table() {
    return measure_rows;
}

std::expected<Condition, ValueError> parse_condition(std::string_view text,
                                                     const std::vector<TopicSpec>& topics) {
    return ConditionParser{text, topics}.parse();
}

std::string value_text(MeasureUnit unit, std::int64_t value) {
    using key_tables::ms, key_tables::second;
    switch (unit) {
        case MeasureUnit::count:
            break;
        case MeasureUnit::duration:
            return value < second ? in_units(value, ms, "ms") : in_units(value, second, "s");
        case MeasureUnit::size:
            return write_size(value);
        case MeasureUnit::rate:
            return in_units(value, 1000, "/s");
        case MeasureUnit::share:
            return in_units(value, 10'000'000, "%");
        case MeasureUnit::brokers: {
            std::vector<int> numbers;
            for (auto rest = static_cast<std::uint64_t>(value); rest != 0; rest &= rest - 1) {
                numbers.push_back(std::countr_zero(rest) + 1);
            }
            return numbers.empty() ? "none" : fmt::format("n{}", fmt::join(numbers, ", n"));
        }
    }
    return std::to_string(value);
}

std::string Expectation::text() const {
    constexpr std::array words = {"at_end", "always", "never", "once"};
    std::string text =
        fmt::format("{} {}", words.at(std::to_underlying(when)), json_quoted(condition.text));
    text += from > Duration{} ? " from " + write_duration(from.nanoseconds()) : "";
    if (until) {
        text += (when == When::once && from == Duration{} ? " within " : " until ") +
                write_duration(until->nanoseconds());
    }
    for (const auto& [word, cue] : {std::pair{"after", &after}, {"until", &until_cue}}) {
        if (!cue->text.empty()) {
            text += fmt::format(" {} {}{}", word, cue->is_end ? "the end of " : "",
                                cue->condition ? json_quoted(cue->text) : cue->id);
        }
    }
    return text;
}

}  // namespace brokersim
