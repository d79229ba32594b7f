// Formats a JSON tree as text; equal trees give equal text.
#pragma once

#include "scenarios/src/syntax/json_reader.h"

#include <cstddef>
#include <string>
#include <string_view>

namespace brokersim {

inline constexpr std::size_t layout_columns = 120;

/// The number of characters of a UTF-8 text.
std::size_t characters(std::string_view text);

/// Writes `value` with its comments. A value that fits stays on one line; otherwise a list has one
/// item per line, and short members of an object share lines. Each member of the outermost object
/// starts a line. The text ends in a newline.
std::string lay_out(const JsonValue& value);

/// Writes `value` on one line.
std::string one_line(const JsonValue& value);

/// Sorts the members of a scenario in the order of the table of keys, at every depth.
void sort_keys(JsonValue& scenario);

/// Formats the text of a scenario file, as `scenario fmt` does. Formatting the result again changes
/// nothing. Each comment is placed above the value that it preceded or stood beside. Returns "" if
/// the text is not JSON.
std::string format_scenario(const SourceFile& source);

}  // namespace brokersim
