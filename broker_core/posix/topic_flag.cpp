// Reads and writes one topic of the command line.
#include "broker_core/posix/topic_flag.h"

#include <fmt/core.h>

#include <algorithm>
#include <charconv>
#include <optional>
#include <ranges>

namespace broker::posix {
namespace {

constexpr std::int64_t ns_per_ms = 1'000'000;
constexpr std::string_view min_insync = "min.insync.replicas";
constexpr std::string_view retention_bytes = "retention.bytes";
constexpr std::string_view retention_ms = "retention.ms";

std::optional<std::uint64_t> number_of(std::string_view text, std::uint64_t most) {
    std::uint64_t number = 0;
    auto const [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    bool const whole = error == std::errc{} && end == text.data() + text.size();
    return whole && number >= 1 && number <= most ? std::optional{number} : std::nullopt;
}

std::optional<std::uint64_t> retention_limit_of(std::string_view text, std::uint64_t unlimited) {
    return text == "-1" ? unlimited : number_of(text, unlimited);
}

/// Takes the text before the next colon.
std::string_view next_word(std::string_view& rest) {
    std::string_view const word = rest.substr(0, rest.find(':'));
    rest.remove_prefix(std::min(rest.size(), word.size() + 1));
    return word;
}

std::vector<std::string_view> words_in(std::string_view text, char separator) {
    return {std::from_range,
            std::views::split(text, separator) |
                std::views::transform([](auto word) { return std::string_view{word}; })};
}

/// lists: "1+2,2+3".
bool set_replicas(TopicConfig& topic, std::string_view lists, std::uint32_t brokers) {
    for (std::string_view const list : words_in(lists, ',')) {
        std::vector<BrokerId>& replicas = topic.replicas.emplace_back();
        for (std::string_view const word : words_in(list, '+')) {
            BrokerId const id{static_cast<std::uint32_t>(number_of(word, brokers).value_or(0))};
            if (id == BrokerId{0} || std::ranges::contains(replicas, id)) {
                return false;
            }
            replicas.push_back(id);
        }
        if (replicas.size() != topic.replication_factor) {
            return false;
        }
    }
    return !topic.replicas.empty();
}

/// zones: "a,a,b", a name for each broker.
bool set_zones(TopicConfig& topic, std::string_view zones, std::uint32_t brokers) {
    std::vector<std::string_view> const names = words_in(zones, ',');
    if (names.size() != brokers || std::ranges::contains(names, "")) {
        return false;
    }
    std::vector<std::uint32_t> numbers;
    for (std::string_view const name : names) {
        numbers.push_back(
            static_cast<std::uint32_t>(std::ranges::find(names, name) - names.begin()));
    }
    topic.replicas = spread_over_zones(numbers, topic.replication_factor);
    return true;
}

/// Returns whether the setting exists and its value is allowed.
bool set(TopicConfig& topic, std::string_view setting, std::uint32_t brokers) {
    std::size_t const equals = std::min(setting.find('='), setting.size());
    std::string_view const name = setting.substr(0, equals);
    std::string_view const value = setting.substr(std::min(equals + 1, setting.size()));
    constexpr std::uint64_t longest_ms = TopicConfig::unlimited_time.nanoseconds() / ns_per_ms;
    if (name == "replicas" || name == "zones") {
        return topic.replicas.empty() &&
               (name == "zones" ? set_zones : set_replicas)(topic, value, brokers);
    }
    std::optional<std::uint64_t> number;
    if (name == min_insync) {
        number = number_of(value, topic.replication_factor);
        topic.min_insync_replicas = static_cast<std::uint32_t>(number.value_or(0));
    } else if (name == retention_bytes) {
        number = retention_limit_of(value, TopicConfig::unlimited_bytes);
        topic.retention_bytes = number.value_or(0);
    } else if (name == retention_ms) {
        number = retention_limit_of(value, longest_ms);
        topic.retention_time = Duration{static_cast<std::int64_t>(number.value_or(0)) * ns_per_ms};
    }
    return number.has_value();
}

}  // namespace

std::expected<TopicConfig, std::string> parse_topic(std::string_view text, std::uint32_t brokers) {
    constexpr std::uint32_t partitions_max = 1000;
    TopicConfig topic;
    topic.replication_factor = std::min<std::uint32_t>(brokers, 3);
    std::string_view rest = text;
    topic.name = next_word(rest);
    bool sound = !topic.name.empty() && topic.name.find(' ') == std::string::npos;
    if (!rest.empty()) {
        std::optional<std::uint64_t> const partitions = number_of(next_word(rest), partitions_max);
        sound = sound && partitions;
        topic.partitions = static_cast<std::uint32_t>(partitions.value_or(1));
    }
    if (!rest.empty()) {
        std::optional<std::uint64_t> const replicas = number_of(next_word(rest), brokers);
        sound = sound && replicas;
        topic.replication_factor = static_cast<std::uint32_t>(replicas.value_or(1));
    }
    if (!sound) {
        return std::unexpected{fmt::format(
            "'{}' is not NAME[:PARTITIONS[:REPLICAS[:SETTING=VALUE]..]], with 1 to 1000 partitions "
            "and at most one replica per broker",
            text)};
    }
    while (!rest.empty()) {
        std::string_view const setting = next_word(rest);
        if (!set(topic, setting, brokers)) {
            return std::unexpected{
                fmt::format("'{}' is none of {}=NUMBER (at most the replicas), {}=NUMBER, "
                            "{}=NUMBER (-1: no limit), and either replicas=1+2,2+3 (lists of "
                            "REPLICAS brokers) or zones=a,a,b (one for each broker)",
                            setting, min_insync, retention_bytes, retention_ms)};
        }
    }
    return topic;
}

std::string topic_text(const TopicConfig& topic) {
    std::string text =
        fmt::format("{}:{}:{}", topic.name, topic.partitions, topic.replication_factor);
    if (!topic.replicas.empty()) {
        text += ":replicas=" + replicas_text(topic);
    }
    if (topic.min_insync_replicas != 0) {
        text += fmt::format(":{}={}", min_insync, topic.min_insync_replicas);
    }
    if (topic.retention_bytes != 0) {
        text += fmt::format(":{}={}", retention_bytes, topic.retention_bytes);
    }
    if (topic.retention_time != Duration{}) {
        std::int64_t const ms = (topic.retention_time.nanoseconds() - 1) / ns_per_ms + 1;
        text += fmt::format(":{}={}", retention_ms, ms);
    }
    return text;
}

}  // namespace broker::posix
