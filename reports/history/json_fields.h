// Typed access to the JSON of a line; errors name the member.
#pragma once

#include "files/json_text.h"
#include "reports/history/op_names.h"

#include <fmt/format.h>

#include <cmath>
#include <cstdint>
#include <optional>
#include <simdjson.h>
#include <string>
#include <string_view>
#include <utility>

namespace brokersim::reports::json_fields {

using Json = simdjson::dom::element;

/// An object, and a Bloom filter of its keys: a line lacks most members that the reader asks for.
struct Object : simdjson::dom::object {
    std::uint64_t filter = 0;
};

[[nodiscard]] constexpr std::uint64_t filter_bit(std::string_view key) {
    // The usual keys of a send get different bits.
    auto const letter = [key](std::size_t at) { return static_cast<unsigned char>(key[at]); };
    return key.empty() ? 1 : 1ULL << ((key.size() * 17 + letter(0) + letter(key.size() / 2)) % 64);
}

/// The error message for an invalid line; thrown and caught inside the history reader.
struct LineError {
    std::string text;
};

template <class... Args>
[[noreturn, gnu::cold]] void refuse(fmt::format_string<Args...> format, Args&&... args) {
    throw LineError{fmt::format(format, std::forward<Args>(args)...)};
}

/// Refuses a line with "'NAME' PROBLEM".
[[noreturn, gnu::cold]] inline void refuse_member(std::string_view name, const char* problem) {
    refuse("'{}' {}", name, problem);
}

[[nodiscard, gnu::always_inline]] inline std::optional<Json> find(Object object,
                                                                  std::string_view name) {
    if ((object.filter & filter_bit(name)) != 0) {
        for (auto member = object.begin(); member != object.end(); ++member) {
            if (member.key() == name) {
                return member.value();
            }
        }
    }
    return std::nullopt;
}

/// The member of that name, unless it is null.
[[nodiscard, gnu::always_inline]] inline std::optional<Json> given(Object object,
                                                                   std::string_view name) {
    auto const found = find(object, name);
    return found && found->is_null() ? std::nullopt : found;
}

[[nodiscard, gnu::always_inline]] inline Json required(Object object, std::string_view name) {
    auto const found = find(object, name);
    if (!found) {
        refuse_member(name, "is missing");
    }
    return *found;
}

/// Also of 12.0, which is how languages without an integer type print 12. A number above 2^63 gives
/// the largest integer, which every range excludes.
[[nodiscard]] inline std::optional<std::int64_t> as_integer(Json json) {
    if (json.is_int64()) {
        return json.get_int64().value_unsafe();
    }
    double const real = json.is_number() ? json.get_double().value_unsafe() : 0.5;
    if (real >= 0x1p63) {
        return INT64_MAX;
    }
    bool const is_exact = std::trunc(real) == real && std::abs(real) <= 0x1p53;
    return is_exact ? std::optional{static_cast<std::int64_t>(real)} : std::nullopt;
}

// The functions below throw LineError for a value of another type. name: the member's name in that
// error.

[[nodiscard]] inline std::int64_t integer(Json json, std::string_view name,
                                          std::int64_t most = number_max) {
    auto const number = as_integer(json);
    if (!number) {
        refuse_member(
            name, json.is_string() ? "must be an integer, without quotes" : "must be an integer");
    }
    if (*number > most && most == offset_max) {
        refuse("'{}' is out of range: the largest offset is {}", name, offset_max);
    }
    if (*number < -number_max || *number > most) {
        refuse_member(name, "is out of range");
    }
    return *number;
}

[[nodiscard]] inline std::int64_t offset_in(Json json, std::string_view name) {
    return integer(json, name, offset_max);
}

[[nodiscard]] inline std::int64_t integer_within(Json json, std::string_view name, std::int64_t low,
                                                 std::int64_t high) {
    std::int64_t const number = integer(json, name);
    if (number < low || number > high) {
        refuse("'{}' must be from {} to {}", name, low, high);
    }
    return number;
}

/// `absent` if the member is missing or null.
[[nodiscard]] inline std::int64_t optional_integer(Object object, std::string_view name) {
    auto const found = given(object, name);
    return !found ? absent : integer(*found, name);
}

[[nodiscard]] inline std::int64_t optional_offset(Object object, std::string_view name) {
    auto const found = given(object, name);
    return !found ? absent : offset_in(*found, name);
}

template <class Type>
[[nodiscard]] Type as(Json json, std::string_view name, const char* problem) {
    Type value{};
    if (json.get(value) != simdjson::SUCCESS) {
        refuse_member(name, problem);
    }
    return value;
}

[[nodiscard]] inline std::string_view text(Json json, std::string_view name) {
    return as<std::string_view>(json, name, "must be a string");
}

[[nodiscard]] inline simdjson::dom::array list(Json json, std::string_view name) {
    return as<simdjson::dom::array>(json, name, "must be a list");
}

[[nodiscard]] inline bool boolean(Json json, std::string_view name) {
    return as<bool>(json, name, "must be true or false");
}

/// The value of an enumeration that a string names.
template <class Enum>
[[nodiscard]] Enum one_of(Json json, std::string_view name) {
    const auto& words = words_for<Enum>;
    auto const found = std::ranges::find(words, text(json, name));
    if (found == words.end()) {
        refuse(R"('{}' must be "{}" or "{}")", name,
               fmt::join(words.begin(), words.end() - 1, R"(", ")"), words.back());
    }
    return static_cast<Enum>(found - words.begin());
}

/// The items of a list that must have exactly N.
template <std::size_t N>
[[nodiscard]] std::array<Json, N> tuple(Json json, const char* problem) {
    if (!json.is_array() || list(json, "").size() != N) {
        refuse("{}", problem);
    }
    std::array<Json, N> items;
    std::copy_n(list(json, "").begin(), N, items.begin());
    return items;
}

/// Also refuses a key that stands twice, which simdjson allows.
[[nodiscard, gnu::flatten]] inline Object object(Json json, std::string_view name) {
    Object members{as<simdjson::dom::object>(json, name, "must be an object")};
    if (members.size() > json_members_max) {
        refuse("'{}' has more than {} members", name, json_members_max);
    }
    for (auto later = members.begin(); later != members.end(); ++later) {
        std::string_view const key = later.key();
        std::uint64_t const bit = filter_bit(key);
        for (auto earlier = (members.filter & bit) != 0 ? members.begin() : later; earlier != later;
             ++earlier) {
            if (earlier.key_equals(key)) {
                refuse("'{}' stands twice in one object", key);
            }
        }
        members.filter |= bit;
    }
    return members;
}

}  // namespace brokersim::reports::json_fields
