// Reads the first line of a history: its format, and the settings of the producers and the topic.
#include "files/file_kind.h"
#include "files/json_text.h"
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

/// The key in lower case, without word separators (`_`, `-`, space and `.`).
std::string normalized_key(std::string_view key) {
    std::string letters;
    for (char const c : key) {
        bool const is_mark = c == '_' || c == '-' || c == ' ' || c == '.';
        letters += is_mark ? "" : std::string{c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c};
    }
    return letters;
}

/// The edit distance of two keys: insertions, deletions, substitutions and transpositions.
std::size_t edit_distance(std::string_view key, std::string_view known) {
    std::vector<std::vector<std::size_t>> table(key.size() + 1,
                                                std::vector<std::size_t>(known.size() + 1));
    for (std::size_t i = 0; i <= key.size(); ++i) {
        for (std::size_t k = 0; k <= known.size(); ++k) {
            if (i == 0 || k == 0) {
                table[i][k] = i + k;
                continue;
            }
            std::size_t const differs = key[i - 1] == known[k - 1] ? 0 : 1;
            table[i][k] =
                std::min({table[i - 1][k] + 1, table[i][k - 1] + 1, table[i - 1][k - 1] + differs});
            if (i > 1 && k > 1 && key[i - 1] == known[k - 2] && key[i - 2] == known[k - 1]) {
                table[i][k] = std::min(table[i][k], table[i - 2][k - 2] + 1);
            }
        }
    }
    return table[key.size()][known.size()];
}

/// The config key of which `key` is probably a misspelling; empty if there is none.
std::string_view nearest_config_key(std::string_view key) {
    constexpr std::size_t long_key = 8;
    constexpr std::size_t longest = 40;
    std::string const letters = normalized_key(key.substr(0, longest));
    for (std::string_view const known : config_keys) {
        std::string const right = normalized_key(known);
        std::size_t const allowed = right.size() < long_key ? 1 : 2;
        if (edit_distance(letters, right) <= allowed) {
            return known;
        }
    }
    return "";
}

bool is_config_key(std::string_view key) {
    return std::find(config_keys.begin(), config_keys.end(), key) != config_keys.end();
}

/// Refuses config keys at the top level of the header, where they would have no effect.
void refuse_misplaced(const Json& header, const Json& config) {
    for (const Json& member : header) {
        std::string_view const key = member.key();
        for (std::string_view const known : config_keys) {
            if (normalized_key(key) == normalized_key(known) &&
                config.find(JsonKey{known}) == nullptr) {
                refuse("'{}' stands beside 'config': write '{}' into 'config'", key, known);
            }
        }
    }
}

/// Refuses probable misspellings. Other unknown keys are ignored, since other tools may add them.
void refuse_misspelled(const Json& json) {
    for (const Json& member : json) {
        std::string_view const key = member.key();
        std::string_view const meant = is_config_key(key) ? "" : nearest_config_key(key);
        if (!meant.empty()) {
            refuse("unknown key '{}' in 'config': write '{}', or remove it", key, meant);
        }
    }
}

}  // namespace

Acks HistoryReader::parse_acks(const Json& json) {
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

void HistoryReader::read_header(const Json& json, std::string_view line) {
    if (const Json* format = json.find("format");
        format == nullptr || !format->is_string() || format->text() != "brokersim-history/1") {
        std::string_view const other = describe(kind_of(compact_json(line)));
        refuse("the first line must have the format \"brokersim-history/1\"{}{}",
               other.empty() ? "" : "; this is ", other);
    }
    if (const Json* ops = json.find("ops")) {
        ops_promised_ = integer_within(*ops, "ops", 0, number_max);
    }
    Header& header = history_.header;
    for (const auto& [name, place] :
         {std::pair{JsonKey{"name"}, &header.name}, std::pair{JsonKey{"seed"}, &header.seed},
          std::pair{JsonKey{"scenario"}, &header.scenario},
          std::pair{JsonKey{"recorder"}, &header.recorder}}) {
        if (const Json* found = json.find(name)) {
            *place =
                found->is_string() ? std::string{found->text()} : compact_json(line, name.text);
        }
    }
    const Json& config = object(required(json, "config"), "config");
    refuse_misplaced(json, config);
    read_config(config);
}

void HistoryReader::read_config(const Json& json) {
    refuse_misspelled(json);
    Config& config = history_.config;
    config.acks = parse_acks(required(json, "acks"));
    config.idempotent = boolean(required(json, "idempotent"), "idempotent");
    for (const auto& [name, place] :
         {std::pair{JsonKey{"contiguous"}, &config.contiguous},
          std::pair{JsonKey{"realtime"}, &config.realtime},
          std::pair{JsonKey{"retention"}, &config.retention},
          std::pair{JsonKey{"compacted"}, &config.compacted},
          std::pair{JsonKey{"leaders_recorded"}, &config.leaders_recorded},
          std::pair{JsonKey{"transactional"}, &transactional_}}) {
        if (const Json* found = json.find(name)) {
            *place = boolean(*found, name);
        }
    }
    if (const Json* found = json.find("as_written"); found && equal_payloads_ != nullptr) {
        equal_payloads_->as_written = boolean(*found, "as_written");
    }
    read_unknown(json);
    if (const Json* found = json.find("offsets_retention_ms")) {
        constexpr std::int64_t century_ms = 3'153'600'000'000;
        config.offsets_retention_ms = integer_within(*found, "offsets_retention_ms", 0, century_ms);
    }
    constexpr std::int64_t bound = 1'000'000'000;
    struct Number {
        JsonKey name;
        std::int64_t* place;
        std::int64_t low;
    };
    for (const Number& number : {Number{"max_in_flight", &config.max_in_flight, 1},
                                 Number{"required_acks", &config.required_acks, 0},
                                 Number{"network_dup", &config.network_dup, 0},
                                 Number{"reader_stops_at", &config.reader_stops_at, 0}}) {
        if (const Json* found = json.find(number.name)) {
            *number.place = integer_within(*found, number.name, number.low, bound);
        }
    }
    if (const Json* found = json.find("durable")) {
        std::string_view const word = text(*found, "durable");
        if (word != "flushed" && word != "leo") {
            refuse("'durable' must be \"flushed\" or \"leo\"");
        }
        config.durable = word == "leo" ? DurableEnd::leo : DurableEnd::flushed;
    }
    if (const Json* found = json.find("durability")) {
        std::string_view const word = text(*found, "durability");
        auto const at = std::find(durability_words.begin(), durability_words.end(), word);
        if (at == durability_words.end()) {
            refuse("'durability' must be \"fsync\", \"write_cache\" or \"none\"");
        }
        config.durability = static_cast<DurabilityMode>(at - durability_words.begin());
    }
}

void HistoryReader::read_unknown(const Json& json) {
    Unknown& unknown = history_.config.unknown;
    if (json.find("contiguous") != nullptr) {
        unknown.control = Choice::no;
    }
    const Json* found = json.find("unknown");
    if (found == nullptr) {
        return;
    }
    unknown = {Choice::no, Choice::no, Choice::no, Choice::no};
    for (const Json& item : list(*found, "unknown")) {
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
