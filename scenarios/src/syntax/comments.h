// Keeps the comments of a .jsonc file when the file is formatted.
#pragma once

#include "scenarios/src/syntax/json_reader.h"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

/// Attaches each comment of `text` to the value that it precedes or stands beside, in the tree that
/// was read from `text`. Returns the comments after the last value.
std::vector<std::string> attach_comments(std::string_view text, JsonValue& root);

/// The position of the first comment; nothing if there is none.
std::optional<Span> first_comment(std::string_view text, std::uint32_t file);

/// Whether any value inside `value` has a comment.
bool has_comments_inside(const JsonValue& value);

}  // namespace brokersim
