// Reads JSON with comments, and says where and why a text is none.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include <cstddef>
#include <expected>
#include <string>
#include <string_view>

namespace brokersim {

/// A mistake in a text that should be JSON.
struct JsonMistake {
    std::size_t at = 0;  // of its first byte
    std::string message;
    bool is_cut = false;  // the text ends too early
};

/// read: the bytes that nlohmann's parser has read. says: the text of its exception.
JsonMistake explain_json(std::string_view text, std::size_t read, std::string_view says);

/// "LINE:COLUMN: message", counted in characters from 1.
std::string in_words(const JsonMistake& mistake, std::string_view text);

/// Libraries copy and print values by recursion, and look members up one by one.
inline constexpr std::size_t json_depth_max = 1000;
inline constexpr std::size_t json_members_max = 20'000;  // of one object

/// Reads one JSON value within these limits.
std::expected<nlohmann::ordered_json, JsonMistake> parse_json(std::string_view text);
/// The same value without blanks and comments. Refuses a key that stands twice, since one would go.
std::expected<std::string, JsonMistake> compact_json(std::string_view text);

/// The text with blanks in place of its comments, for edits by position.
std::string blank_comments(std::string_view text);

}  // namespace brokersim
