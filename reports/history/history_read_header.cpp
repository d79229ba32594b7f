// Reads the first line of a history: its format, and the settings of the producers and the topic.
#include "files/file_kind.h"
#include "files/suggest.h"
#include "reports/history/history_reader.h"

namespace brokersim::reports {

using namespace json_fields;

namespace {

constexpr auto config_keys = [] {
    std::array<std::string_view, 5 + optional_config_keys.size()> keys{
        "acks", "idempotent", "unknown", "isolation", "as_written"};
    std::ranges::transform(optional_config_keys, keys.begin() + 5, &ConfigKey::name);
    return keys;
}();

/// The config key of which `key` is probably a misspelling; empty if there is none.
std::string_view nearest_config_key(std::string_view key) {
    constexpr std::size_t long_key = 8;
    auto const near = std::ranges::find_if(config_keys, [&](std::string_view known) {
        return edit_distance(key, known) <= (known.size() < long_key ? 1 : 2);
    });
    return near == config_keys.end() ? "" : *near;
}

/// Refuses config keys at the top level of the header, where they would have no effect.
void refuse_misplaced(Object header, Object config) {
    for (auto const [key, value] : header) {
        for (std::string_view const known : config_keys) {
            if (edit_distance(key, known) == 0 && !find(config, known)) {
                refuse("'{}' stands beside 'config': write '{}' into 'config'", key, known);
            }
        }
    }
}

/// Refuses probable misspellings. Other unknown keys are ignored, since other tools may add them.
void refuse_misspelled(Object json) {
    for (auto const [key, value] : json) {
        std::string_view const meant =
            std::ranges::contains(config_keys, key) ? "" : nearest_config_key(key);
        if (!meant.empty()) {
            refuse("unknown key '{}' in 'config': write '{}', or remove it", key, meant);
        }
    }
}

template <class Value>
void read_setting(Json json, const ConfigKey& key, Value& value) {
    if constexpr (std::is_enum_v<Value>) {
        value = one_of<Value>(json, key.name);
    } else if constexpr (std::is_same_v<Value, bool>) {
        value = boolean(json, key.name);
    } else {
        value = integer_within(json, key.name, key.low, key.high);
    }
}

}  // namespace

void HistoryReader::read_header(Object json, std::string_view line) {
    if (auto const format = find(json, "format");
        !format || !format->is_string() || text(*format, "format") != "brokersim-history/1") {
        std::string_view const other = describe(kind_of(line));
        refuse("the first line must have the format \"brokersim-history/1\"{}{}",
               other.empty() ? "" : "; this is ", other);
    }
    if (auto const ops = find(json, "ops")) {
        ops_promised_ = integer_within(*ops, "ops", 0, number_max);
    }
    for (const auto& [name, label] : header_labels) {
        if (auto const found = find(json, name)) {
            history_.header.*label =
                found->is_string() ? std::string{text(*found, name)} : simdjson::minify(*found);
        }
    }
    Object const config = object(required(json, "config"), "config");
    refuse_misplaced(json, config);
    read_config(config);
}

void HistoryReader::read_config(Object json) {
    refuse_misspelled(json);
    Config& config = history_.config;
    config.acks = one_of<Acks>(required(json, "acks"), "acks");
    config.idempotent = boolean(required(json, "idempotent"), "idempotent");
    for (const ConfigKey& key : optional_config_keys) {
        if (auto const found = find(json, key.name)) {
            std::visit([&](auto member) { read_setting(*found, key, config.*member); }, key.member);
        }
    }
    if (auto const found = find(json, "isolation")) {
        isolation_ = one_of<Isolation>(*found, "isolation");
    }
    if (auto const found = find(json, "as_written"); found && equal_payloads_ != nullptr) {
        equal_payloads_->as_written = boolean(*found, "as_written");
    }
    read_unknown(json);
}

void HistoryReader::read_unknown(Object json) {
    Unknown& unknown = history_.config.unknown;
    if (find(json, "contiguous")) {
        unknown.control = Choice::no;
    }
    auto const found = find(json, "unknown");
    if (!found) {
        return;
    }
    unknown = {Choice::no, Choice::no, Choice::no, Choice::no};
    for (Json const item : list(*found, "unknown")) {
        std::string_view const word = text(item, "unknown");
        auto const known =
            std::ranges::find_if(unknown_words, [&](auto& entry) { return entry.first == word; });
        if (known == unknown_words.end()) {
            refuse("'unknown' lists \"retries\", \"rebalances\", \"control\" or \"commits\"");
        }
        unknown.*known->second = Choice::yes;
    }
}

}  // namespace brokersim::reports
