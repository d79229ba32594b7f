// Typed access to the JSON of a line; errors name the member.
#pragma once

#include "reports/history/flat_json.h"
#include "reports/history/history.h"

#include <fmt/format.h>

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

namespace brokersim::reports::json_fields {

using Json = JsonValue;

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

// Look-ups are inlined, so that their keys are hashed at compile time.

/// The member of that name; nullptr if it is missing or null.
[[nodiscard, gnu::always_inline]] inline const Json* given(const Json& object,
                                                           const JsonKey& name) {
    const Json* found = object.find(name);
    return found == nullptr || found->is_null() ? nullptr : found;
}

[[nodiscard, gnu::always_inline]] inline const Json& required(const Json& object, JsonKey name) {
    const Json* found = object.find(name);
    if (found == nullptr) {
        refuse_member(name.text, "is missing");
    }
    return *found;
}

// The functions below throw LineError for a value of another type. name: the member's name in that
// error.

[[nodiscard]] inline std::int64_t integer(const Json& json, const JsonKey& name,
                                          std::int64_t most = number_max) {
    if (!json.is_integer()) {
        refuse_member(name.text, json.is_string() ? "must be an integer, without quotes"
                                                  : "must be an integer");
    }
    if (json.integer() < -number_max || json.integer() > most) {
        refuse_member(name.text, "is out of range");
    }
    return json.integer();
}

[[nodiscard]] inline std::int64_t offset_in(const Json& json, const JsonKey& name) {
    if (json.is_huge() || (json.is_integer() && json.integer() > offset_max)) {
        refuse("'{}' is out of range: the largest offset is {}", name.text, offset_max);
    }
    return integer(json, name, offset_max);
}

[[nodiscard]] inline std::int64_t integer_within(const Json& json, const JsonKey& name,
                                                 std::int64_t low, std::int64_t high) {
    std::int64_t const number = integer(json, name);
    if (number < low || number > high) {
        refuse("'{}' must be from {} to {}", name.text, low, high);
    }
    return number;
}

/// `absent` if the member is missing or null.
[[nodiscard]] inline std::int64_t optional_integer(const Json& object, const JsonKey& name) {
    const Json* found = given(object, name);
    return found == nullptr ? absent : integer(*found, name);
}

[[nodiscard]] inline std::int64_t optional_offset(const Json& object, const JsonKey& name) {
    const Json* found = given(object, name);
    return found == nullptr ? absent : offset_in(*found, name);
}

[[nodiscard]] inline std::string_view text(const Json& json, const JsonKey& name) {
    if (!json.is_string()) {
        refuse_member(name.text, "must be a string");
    }
    return json.text();
}

inline const Json& list(const Json& json, const JsonKey& name) {
    if (!json.is_array()) {
        refuse_member(name.text, "must be a list");
    }
    return json;
}

inline const Json& object(const Json& json, JsonKey name) {
    if (!json.is_object()) {
        refuse_member(name.text, "must be an object");
    }
    return json;
}

[[nodiscard]] inline bool boolean(const Json& json, const JsonKey& name) {
    if (!json.is_boolean()) {
        refuse_member(name.text, "must be true or false");
    }
    return json.boolean();
}

}  // namespace brokersim::reports::json_fields
