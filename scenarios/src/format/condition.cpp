// The table of measurements, and the parser of NAME[(SUBJECT)] RELATION VALUE.
#include "scenarios/src/format/condition.h"

#include "broker_core/base/probes.h"
#include "broker_core/protocol/error_code.h"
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
        {"p50_latency", latency, summary, duration, messages,
         "the median time from the send of a message until its producer has an answer or gives up",
         500},
        {"p90_latency", latency, summary, duration, messages, "the same for 90 % of them", 900},
        {"p95_latency", latency, summary, duration, messages, "the same for 95 %", 950},
        {"p99_latency", latency, summary, duration, messages, "the same for 99 %", 990},
        {"p999_latency", latency, summary, duration, messages, "the same for 99.9 %", 999},
        {"max_latency", latency, total, duration, messages, "the longest such time", 1000},
        {"max_queue_time", queue_time, total, duration, messages,
         "the longest time that a message waited in its producer for a batch", 1000},
        {"p50_delivery_time", delivery_time, summary, duration, messages,
         "the median time from the send of a message until a consumer, or the group in the "
         "subject, first receives it", 500},
        {"p99_delivery_time", delivery_time, summary, duration, messages, "the same for 99 %",
         990},
        {"max_delivery_time", delivery_time, total, duration, messages, "the longest such time",
         1000},
        {"ack_gap", ack_gap, total, duration, messages,
         "the longest time for which a partition left its waiting producers without an "
         "acknowledgement"},
        {"throughput", throughput, summary, rate, messages,
         "the messages acknowledged in the window, divided by its length"},
        {"ack_rate", ack_rate, level, rate, messages,
         "the messages acknowledged in the last second; it has a value from 1 s on"},
        {"acked", acked, total, count, messages, "the messages that were acknowledged"},
        {"failed", failed, total, count, messages,
         "the messages that their producer gave up, whether stored or not"},
        {"failed_share", failed_share, summary, share, messages, "their share of all messages"},
        {"lost", lost, summary, count, messages,
         "the acknowledged messages that the final read lacks, legally or not; not those that "
         "retention deleted"},
        {"duplicates", duplicates, summary, count, messages,
         "the further copies of messages in the final read, legal or not"},
        {"lag", lag, level, count, group,
         "the records behind those that a group has last handled, over all partitions; without "
         "groups, behind those that a consumer has last read"},
        {"lag_time", lag_time, level, duration, group,
         "the time since the oldest of those records was acknowledged"},
        {"received", received, total, count, group,
         "the records that a group has handled for the first time; without groups, that a consumer "
         "has read first"},
        {"skipped", skipped, total, count, group,
         "the records that a group has jumped over; without groups, that all consumers have"},
        {"redelivered", redelivered, total, count, group,
         "the records that a group has handled again"},
        {"resets", resets, total, count, group,
         "how often auto.offset.reset has moved a group that already had a position"},
        {"commit_lag", commit_lag, level, count, group,
         "the records behind the offsets that a group has committed, over all partitions"},
        {"commit_rewinds", commit_rewinds, total, count, group,
         "how often a commit has lowered the offset of a group"},
        {"revoked", revoked, total, count, group,
         "the partitions that running members have given up, even if they got them back"},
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
        {"self_leaders", self_leaders, level, brokers, partition,
         "the brokers that believe that they lead, even if paused or deposed"},
        {"in_sync", in_sync, level, brokers, partition,
         "the in-sync replicas, as the leader reports them; none without a leader"},
        {"in_sync_shrinks", in_sync_shrinks, total, count, partition,
         "how often a leader has dropped a replica from its in-sync replicas"},
        {"under_replicated", under_replicated, level, count, nothing,
         "the partitions with fewer in-sync replicas than voters"},
        {"learners", learners, level, brokers, partition, "the learners"},
        {"replica_lag", replica_lag, level, count, partition,
         "the log entries by which the slowest voter, running or not, is behind the leader; or the "
         "broker in the subject"},
        {"disk_use", disk_use, level, size, broker, "the bytes that the files of a broker take"},
        {"disk_written", disk_written, total, size, broker, "the bytes that were added to files"},
        {"disk_busy", disk_busy, total, duration, broker,
         "the time for which a disk had an operation in flight"},
        {"bytes_from_clients", bytes_from_clients, total, size, broker,
         "the bytes of the requests that a broker has read"},
        {"bytes_to_clients", bytes_to_clients, total, size, broker, "the bytes of its responses"},
        {"bytes_from_peers", bytes_from_peers, total, size, broker,
         "the bytes that have reached a broker from other brokers"},
        {"bytes_to_peers", bytes_to_peers, total, size, broker,
         "the bytes of a broker that have reached other brokers"},
    });
}();
constexpr MeasureRow event_row{"", Measure::event, MeasureRow::Kind::total, MeasureUnit::count,
                               MeasureRow::Of::any, ""};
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

constexpr std::array<std::string_view, 3> events_with_codes = {"produce_error", "fetch_error",
                                                               "commit_error"};

/// The names of Kafka's error codes.
std::vector<std::string_view> error_codes() {
    std::vector<std::string_view> names;
    for (std::int16_t code = -1; code < 128; ++code) {
        if (std::string_view const name = name_of(broker::protocol::KafkaError{code});
            code != 0 && name != "UNLISTED") {
            names.push_back(name);
        }
    }
    return names;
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
        std::size_t begin = 1;
        int depth = 0;
        for (std::size_t at = 0; at < rest_.size(); ++at) {
            depth += rest_[at] == '(' ? 1 : rest_[at] == ')' ? -1 : 0;
            if (depth > 1 || (depth == 1 && rest_[at] != ',')) {
                continue;
            }
            std::string_view const part = without_blanks(rest_.substr(begin, at - begin));
            if (part.empty()) {
                break;
            }
            if (Error error = take_part(part)) {
                return error;
            }
            if (depth == 0) {
                take(at + 1);
                return std::nullopt;
            }
            begin = at + 1;
        }
        return ValueError{"SCN238", "the brackets behind the name are empty, or not closed"};
    }

    /// Takes one of the parts of a subject, which have commas between them.
    Error take_part(std::string_view part) {
        Of const of = parsed_.row->of;
        bool const is_topic = std::ranges::contains(topics_, part, &TopicSpec::name);
        bool const takes_logs = of == Of::partition || of == Of::messages || of == Of::group;
        bool const is_word = part.find_first_of("/(") == part.npos;
        auto target = parse_target(part, topics_);
        if (part == "each" && of != Of::nothing && !is_topic) {
            return once(parsed_.is_each, true, part);
        }
        if (takes_logs && is_topic && (of != Of::group || !parsed_.group.empty())) {
            return once(parsed_.logs, std::string{part}, part);
        }
        if (is_word && (of == Of::group || parsed_.row->measure == Measure::delivery_time)) {
            return once(parsed_.group, std::string{part}, part);
        }
        if (parsed_.row->measure == Measure::replica_lag && target && is_definite(*target)) {
            return once(parsed_.broker, {std::move(*target)}, part);
        }
        if (!part.contains('(') &&
            (takes_logs || (!is_word && std::ranges::contains(partition_events(), parsed_.name)))) {
            auto const partition = parse_partition(part, topics_);
            parsed_.partition = partition.value_or(0);
            return partition ? once(parsed_.logs, std::string{part}, part)
                             : about(part, partition.error());
        }
        if (of == Of::messages && part.starts_with("step(") && part.size() > 6) {
            return once(parsed_.step, std::string{part.substr(5, part.size() - 6)}, part);
        }
        if (of == Of::messages && target && target->kind == TargetKind::client &&
            !target->consumer) {
            return once(parsed_.producer, {std::move(*target)}, part);
        }
        if ((of == Of::broker || of == Of::any) && target && is_definite(*target)) {
            return once(parsed_.broker, {std::move(*target)}, part);
        }
        if (std::ranges::contains(events_with_codes, parsed_.name) && !target) {
            return take_error_code(part);
        }
        constexpr std::array helps = {"leave the brackets out",
                                      "write a topic or a partition",
                                      "write a topic, a partition, step(ID) or client(p1)",
                                      "write a group, and after it a topic or a partition",
                                      "write a broker, such as n1",
                                      "write a broker, such as n1"};
        return ValueError{"SCN238", fmt::format("{} is not measured for {}", parsed_.name, part),
                          helps.at(std::to_underlying(of))};
    }

    template <class Value>
    static Error once(Value& field, Value value, std::string_view part) {
        return std::exchange(field, std::move(value)) == Value{}
                   ? Error{}
                   : ValueError{"SCN238", fmt::format("{} is the second of its kind here", part),
                                "write one condition for each"};
    }

    Error take_error_code(std::string_view code) {
        std::vector const codes = error_codes();
        return std::ranges::contains(codes, code)
                   ? once(parsed_.error_code, std::string{code}, code)
                   : about(code, key_tables::unknown_word(
                                     "SCN238", "unknown error code " + json_quoted(code), code,
                                     key_tables::candidates_of(codes),
                                     "write Kafka's name, such as NOT_ENOUGH_REPLICAS"));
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
        if (parsed_.row->unit == MeasureUnit::brokers && !is_number && rest_ != "before") {
            return take_brokers();
        }
        if (parsed_.row->unit == MeasureUnit::brokers && !is_number && !is_ordered()) {
            parsed_.brokers.emplace();
        } else if (parsed_.relation >= Relation::in) {
            return ValueError{"SCN238", "in and has compare brokers, and no numbers"};
        }
        if (std::size_t const of = rest_.find(" of "); is_number && of != rest_.npos) {
            std::string_view const factor = without_blanks(take(of + 4).substr(0, of));
            return take_number(factor, MeasureUnit::share).or_else([this] { return take_other(); });
        }
        if (!rest_.empty() && rest_.front() >= 'a' && rest_.front() <= 'z') {
            parsed_.bound = 1'000'000'000;
            return take_other();
        }
        return take_number(rest_, parsed_.unit());
    }

    /// Takes "before" or a second measurement.
    Error take_other() {
        ConditionParser right{text_, topics_};
        right.rest_ = rest_;
        parsed_.is_against_before = rest_ == "before";
        if (parsed_.is_against_before) {
            parsed_.other = std::make_shared<Condition>(parsed_);
            return std::nullopt;
        }
        if (Error error = right.take_name().or_else([&] { return right.take_subject(); })) {
            return error;
        }
        const Condition& other = right.parsed_;
        if (!right.rest_.empty() || other.unit() != parsed_.unit()) {
            return wrong_unit(rest_, parsed_.unit());
        }
        bool const is_one_state =
            other.row->of == Of::nothing || other.row->of == Of::messages || other.partition ||
            (other.broker && other.row->of == Of::broker) || !other.group.empty();
        if (other.is_each || (other.row->kind == MeasureRow::Kind::level && !is_one_state)) {
            return ValueError{"SCN238", other.name + " has several values here",
                              "name one partition, group or broker in brackets"};
        }
        parsed_.other = std::make_shared<Condition>(other);
        return std::nullopt;
    }

    Error take_number(std::string_view text, MeasureUnit unit) {
        bool const is_number = !text.empty() && text.front() >= '0' && text.front() <= '9';
        constexpr std::array types = {ValueType::integer, ValueType::duration, ValueType::size,
                                      ValueType::rate, ValueType::probability};
        bool const is_percent = unit == MeasureUnit::share && text.ends_with('%');
        std::string_view const number = without_blanks(text.substr(0, text.size() - is_percent));
        bool const is_bare = is_number && number.find_first_not_of("0123456789.") == number.npos;
        if (is_bare != (unit == MeasureUnit::count || unit == MeasureUnit::share) || !is_number ||
            (unit == MeasureUnit::share && !is_percent)) {
            return wrong_unit(text, unit);
        }
        // A percentage is read as a time, which has enough decimals.
        auto const bound = read_scalar(
            {.key = parsed_.name,
             .type = is_percent ? ValueType::duration : types.at(std::to_underlying(unit)),
             .high = INT64_MAX / 16},
            {.kind = unit == MeasureUnit::count ? JsonValue::Kind::number : JsonValue::Kind::string,
             .text = std::string{number} + (is_percent ? "ms" : "")});
        if (!bound) {
            return bound.error().replacement.empty() ? wrong_unit(text, unit)
                                                     : about(text, bound.error());
        }
        parsed_.bound = *bound * (is_percent ? 10 : 1);
        return std::nullopt;
    }

    [[nodiscard]] ValueError wrong_unit(std::string_view text, MeasureUnit unit) const {
        constexpr std::array examples = {"a whole number, such as 3", "a time, such as 200ms",
                                         "a size, such as 64KiB", "a rate, such as 100/s",
                                         "a percentage, such as 1%"};
        return {"SCN238", fmt::format("{} cannot be {}", parsed_.name, json_quoted(text)),
                fmt::format("write {}", examples.at(std::to_underlying(unit)))};
    }

    [[nodiscard]] bool is_ordered() const {
        return parsed_.relation < Relation::in && parsed_.relation != Relation::equal &&
               parsed_.relation != Relation::differs;
    }

    Error take_brokers() {
        parsed_.brokers.emplace();
        if (rest_.starts_with('[') && rest_.ends_with(']')) {
            rest_ = without_blanks(rest_.substr(1, rest_.size() - 2));
        }
        if (is_ordered() || rest_.empty()) {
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

std::string Condition::full_name() const {
    std::vector<std::string> parts{group,
                                   logs,
                                   step.empty() ? "" : fmt::format("step({})", step),
                                   producer ? producer->text : "",
                                   error_code,
                                   broker ? broker->text : ""};
    std::erase(parts, "");
    return parts.empty() ? name : fmt::format("{}({})", name, fmt::join(parts, ", "));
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
    text += every ? " every " + write_duration(every->nanoseconds()) : "";
    for (const auto& [word, cue] :
         {std::pair{"after", &after}, {"then", &then}, {"until", &until_cue}}) {
        if (!cue->text.empty()) {
            text += fmt::format(" {} {}{}", word, cue->is_end ? "the end of " : "",
                                cue->condition ? json_quoted(cue->text) : cue->id);
        }
    }
    return text;
}

}  // namespace brokersim
