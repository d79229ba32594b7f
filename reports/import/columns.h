// The roles of a table's columns. They come from an option or from the columns' names, never from
// what the cells look like.
#pragma once

#include "reports/import/table.h"

#include <optional>

namespace brokersim::reports::lists {

enum class Side : std::uint8_t { sent, received };
/// id: only the meaning of a name. It identifies a message, and may be one field of its payload.
enum class Role : std::uint8_t { other, value, topic, partition, offset, answer, id };

/// The role of a column named, say, "Kafka offset", "message_id" or "errorCode"; nullopt for an
/// unknown name. Record keys and timestamps are known names with Role::other.
[[nodiscard]] std::optional<Role> role_of_name(std::string_view name);

struct ColumnRole {
    Role role = Role::other;
    std::string name = {};  // the column's name; empty in an option that lists the columns in order
};

/// The value of --sent-columns or --received-columns.
struct ColumnsOption {
    std::vector<ColumnRole> columns;         // empty if the option was not given
    std::vector<std::string> success_words;  // answers that mean that the message was stored

    [[nodiscard]] bool is_in_order() const { return !columns.empty() && columns[0].name.empty(); }
    /// Whether these cells, in this row of a table, are a heading that names the messages' column.
    [[nodiscard]] bool is_heading(const Row& cells, std::size_t row) const;
};
/// Reads "partition,offset,value", "value,-,answer=done=saved" and "value:order,answer:state=done".
[[nodiscard]] std::expected<ColumnsOption, std::string> parse_columns(std::string_view text);

/// How a list is read: a format, and a role for each column.
struct Reading {
    std::string format;  // as an option spells it
    std::vector<ColumnRole> columns = {};
    std::vector<std::string> success_words = {};
    bool is_named = false;  // the user has given the roles

    [[nodiscard]] std::optional<std::size_t> column_of(Role role) const;
    [[nodiscard]] bool has(Role role) const { return column_of(role).has_value(); }
    /// The same reading, in which columns with these roles have none.
    [[nodiscard]] Reading without(std::initializer_list<Role> roles) const;
    /// The shell-quoted command-line options that select this reading.
    [[nodiscard]] std::string options(Side side) const;
};

/// Unnamed columns have roles only if there is one, or if a received list has the three of the
/// manual: partition, offset and message. Columns beside a mere id may be fields of the payload, so
/// the user must name them.
[[nodiscard]] OrMisfit<Reading> reading_of(const Table& table, std::string format,
                                           const ColumnsOption& option, Side side);

}  // namespace brokersim::reports::lists
