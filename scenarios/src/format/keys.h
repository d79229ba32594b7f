// The table of all keys: where each is allowed, its type, range, default and meaning.
//
// The parser, the writer, suggestions, the documentation and the editor schema all use this table,
// so they always agree. Its rows stand in the files *_keys.cpp; key_binding.h explains them. A
// place is an object of the format, written as a key path: "cluster.topics[]".
#pragma once

#include "broker_core/base/random.h"
#include "broker_core/base/time.h"

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

enum class ValueType : std::uint8_t {
    any,               // accepted and ignored: $schema, comment
    text,              // a string
    texts,             // a list of strings
    word,              // one of `words`; its number is the index
    boolean,           // 0 or 1
    integer,           // a number without point and exponent
    duration,          // "250ms": nanoseconds
    auto_or_duration,  // a duration, or "auto", which is stored as -1
    size,              // "64KiB": bytes
    probability,       // 0.02: parts per billion
    rate,              // "200/s": messages per 1000 s
    seed,              // "0x9e37": a string, because 64 bits do not survive JSON tools
    target,            // "leader(orders/0)"
    object,
    list,
};

/// The rate "spread": the messages take four fifths of the rest of the run phase.
inline constexpr std::int64_t spread_rate = 0;

struct KeyRow {
    std::string_view place;
    std::string_view key;
    ValueType type = ValueType::any;
    std::int64_t low = 0;  // smallest allowed number, inclusive
    std::int64_t high = 0;
    std::string_view words;     // the allowed words, separated by spaces
    std::string_view fallback;  // the default, as written in a file; empty: none
    bool distribution = false;  // a distribution is allowed
    bool required = false;
    std::string_view text;       // the meaning of the key, for the documentation
    bool is_per_client = false;  // each producer, member or group has a value of its own
};

/// Convert between the number of a value and the field that holds it: an integer, a bool, an enum,
/// a Duration or a Probability.
template <class Field>
constexpr Field from_number(std::int64_t value) {
    return static_cast<Field>(value);
}
template <>
constexpr broker::Probability from_number(std::int64_t value) {
    return {static_cast<std::uint32_t>(value)};
}
template <class Field>
constexpr std::int64_t to_number(Field value) {
    return static_cast<std::int64_t>(value);
}
constexpr std::int64_t to_number(broker::Duration value) {
    return value.nanoseconds();
}
constexpr std::int64_t to_number(broker::Probability value) {
    return value.parts_per_billion;
}

/// All rows, in the order in which `scenario fmt` writes the keys; the rows of one place are
/// adjacent.
std::span<const KeyRow> key_table();

/// The row of `key` in the object at the path `place`, or nullptr. Knobs are in "tuning".
const KeyRow* find_key(std::string_view place, std::string_view key);

/// The rows of all keys of the object at the path `place`, with "comment" last.
std::vector<KeyRow const*> keys_of(std::string_view place);

/// The allowed words of a row.
std::vector<std::string_view> words_of(const KeyRow& row);

/// Whether `list`, words separated by blanks, contains `word`.
bool has_word(std::string_view list, std::string_view word);

/// Describes the values of a type, with an example: `a duration such as "250ms"`.
std::string_view describe(ValueType type);

}  // namespace brokersim
