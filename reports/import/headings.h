// The roles that columns can have, and the column names that imply them.
#pragma once

#include "reports/import/table.h"

#include <optional>
#include <span>

namespace brokersim::reports::lists {

enum class Role : std::uint8_t { other, value, topic, partition, offset, answer };

/// The role of a column named, say, "Kafka offset", "message_id" or "errorCode"; nullopt for an
/// unknown name. Record keys and timestamps are known names with Role::other.
[[nodiscard]] std::optional<Role> role_of_name(std::string_view name);

/// Counts the cells that are known column names and cannot be answers: "offset", but not "timeout".
[[nodiscard]] std::size_t count_heading_names(std::span<const std::string_view> cells);

/// The heading must be among this many first rows; rows above it are titles.
inline constexpr std::size_t heading_rows = 10;

/// Names the columns from the heading, if the table has one, and removes rows that are not records:
/// titles, repeated headings and totals. Fails if a row has more cells than the heading or than
/// most rows.
[[nodiscard]] OrMisfit<Table> take_heading(Table table);

}  // namespace brokersim::reports::lists
