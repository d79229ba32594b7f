// The roles that columns can have, and the names that say so.
#pragma once

#include "reports/import/table.h"

#include <optional>
#include <span>

namespace brokersim::reports::lists {

enum class Role : std::uint8_t { other, value, topic, partition, offset, answer };

/// The role of a name such as "Kafka offset", "message_id" or "errorCode"; nullopt if it is
/// unknown. The key of a record and times are known, as Role::other.
[[nodiscard]] std::optional<Role> role_of_name(std::string_view name);

/// How many cells are known names that no answer could be: "offset", but not "timeout".
[[nodiscard]] std::size_t count_sure_names(std::span<const std::string_view> cells);

/// The rows in which a heading may stand; those above it are titles.
inline constexpr std::size_t heading_rows = 10;

/// Names the columns by the heading, if the table has one, and removes the rows that are no
/// records: titles, repeated headings and sums. Refuses rows that have other columns than the rest.
[[nodiscard]] OrMisfit<Table> take_heading(Table table);

}  // namespace brokersim::reports::lists
