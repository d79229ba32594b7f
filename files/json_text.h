// Reads JSON, and says in words of its author why a text is none.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include <cstddef>
#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

namespace brokersim {

/// A mistake in a text that should be JSON.
struct JsonMistake {
    std::size_t at = 0;    // of its first byte
    std::size_t size = 1;  // in bytes
    std::string message;   // "trailing comma before the closing bracket"
    std::string help = {};
    std::string replacement = {};  // the right text, if that is certain
    bool is_cut = false;           // the text ends too early
    bool is_limit = false;         // the text may be JSON, but exceeds a limit
};

/// Explains why a parser stopped. at: the byte that it did not accept. says: its own words.
JsonMistake explain_json(std::string_view text, std::size_t at, std::string_view says);

/// Every character outside of strings and comments that programs for writing letters put in place
/// of the right one, such as typographic quotation marks and no-break spaces.
std::vector<JsonMistake> foreign_characters(std::string_view text);

/// The text with blanks in place of its comments, so that all positions stay.
std::string blank_comments(std::string_view text);

/// "LINE:COLUMN: message: help", counted in characters from 1.
std::string in_words(const JsonMistake& mistake, std::string_view text);

/// Libraries copy and print values by recursion, and look members up one by one.
inline constexpr unsigned json_depth_max = 2000;
inline constexpr std::size_t json_members_max = 20'000;  // of one object

/// Reads one JSON value within these limits; comments are allowed, as people write them.
std::expected<nlohmann::ordered_json, JsonMistake> parse_json(std::string_view text);

// For sources that do without nlohmann/json.hpp, which takes long to compile.
using JsonScalar = std::variant<std::monostate, std::string, std::uint64_t, std::int64_t, double>;
/// A string or a number; std::monostate for any other text.
JsonScalar parse_json_scalar(std::string_view text);
std::optional<JsonMistake> json_mistake_in(std::string_view text);
/// The value, or one of its members, without blanks and comments. Requires that it exists.
std::string compact_json(std::string_view text, std::optional<std::string_view> member = {});

}  // namespace brokersim
