// Reads the first line of a history: its format, and the settings of the producers and the topic.
#include "files/file_kind.h"
#include "files/suggest.h"
#include "reports/history/history_reader.h"

namespace brokersim::reports {

using namespace json_fields;

namespace {

constexpr std::array<std::string_view, 17> config_keys{"acks",
                                                       "idempotent",
                                                       "unknown",
                                                       "compacted",
                                                       "retention",
                                                       "contiguous",
                                                       "max_in_flight",
                                                       "realtime",
                                                       "required_acks",
                                                       "durable",
                                                       "durability",
                                                       "network_dup",
                                                       "reader_stops_at",
                                                       "transactional",
                                                       "as_written",
                                                       "leaders_recorded",
                                                       "offsets_retention_ms"};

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

}  // namespace

Acks HistoryReader::parse_acks(Json json) {
    std::string_view const word = text(json, "acks");
    if (word == "all") {
        return Acks::all;
    }
    if (word == "1") {
        return Acks::one;
    }
    if (word == "0") {
        return Acks::zero;
    }
    refuse("'acks' must be \"all\", \"1\" or \"0\"");
}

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
    Header& header = history_.header;
    for (const auto& [name, place] :
         {std::pair{"name", &header.name}, std::pair{"seed", &header.seed},
          std::pair{"scenario", &header.scenario}, std::pair{"recorder", &header.recorder}}) {
        if (auto const found = find(json, name)) {
            *place =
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
    config.acks = parse_acks(required(json, "acks"));
    config.idempotent = boolean(required(json, "idempotent"), "idempotent");
    for (const auto& [name, place] :
         {std::pair{"contiguous", &config.contiguous}, std::pair{"realtime", &config.realtime},
          std::pair{"retention", &config.retention}, std::pair{"compacted", &config.compacted},
          std::pair{"leaders_recorded", &config.leaders_recorded},
          std::pair{"transactional", &transactional_}}) {
        if (auto const found = find(json, name)) {
            *place = boolean(*found, name);
        }
    }
    if (auto const found = find(json, "as_written"); found && equal_payloads_ != nullptr) {
        equal_payloads_->as_written = boolean(*found, "as_written");
    }
    read_unknown(json);
    if (auto const found = find(json, "offsets_retention_ms")) {
        constexpr std::int64_t century_ms = 3'153'600'000'000;
        config.offsets_retention_ms = integer_within(*found, "offsets_retention_ms", 0, century_ms);
    }
    constexpr std::int64_t bound = 1'000'000'000;
    struct Number {
        std::string_view name;
        std::int64_t* place;
        std::int64_t low;
    };
    for (const Number& number : {Number{"max_in_flight", &config.max_in_flight, 1},
                                 Number{"required_acks", &config.required_acks, 0},
                                 Number{"network_dup", &config.network_dup, 0},
                                 Number{"reader_stops_at", &config.reader_stops_at, 0}}) {
        if (auto const found = find(json, number.name)) {
            *number.place = integer_within(*found, number.name, number.low, bound);
        }
    }
    if (auto const found = find(json, "durable")) {
        std::string_view const word = text(*found, "durable");
        if (word != "flushed" && word != "leo") {
            refuse("'durable' must be \"flushed\" or \"leo\"");
        }
        config.durable = word == "leo" ? DurableEnd::leo : DurableEnd::flushed;
    }
    if (auto const found = find(json, "durability")) {
        std::string_view const word = text(*found, "durability");
        auto const at = std::find(durability_words.begin(), durability_words.end(), word);
        if (at == durability_words.end()) {
            refuse("'durability' must be \"fsync\", \"write_cache\" or \"none\"");
        }
        config.durability = static_cast<DurabilityMode>(at - durability_words.begin());
    }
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
        if (word != "retries" && word != "rebalances" && word != "control" && word != "commits") {
            refuse("'unknown' lists \"retries\", \"rebalances\", \"control\" or \"commits\"");
        }
        (word == "retries"      ? unknown.retries
         : word == "rebalances" ? unknown.rebalances
         : word == "control"    ? unknown.control
                                : unknown.commits) = Choice::yes;
    }
}

}  // namespace brokersim::reports
