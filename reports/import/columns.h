// Gives the columns of a table their roles: by an option, else by their names, else by their cells.
#pragma once

#include "reports/import/formats.h"
#include "reports/import/headings.h"

namespace brokersim::reports::lists {

enum class Side : std::uint8_t { sent, received };

struct ColumnRole {
    Role role = Role::other;
    std::string name = {};  // of the column; empty in an option: columns count in their order

    friend bool operator==(const ColumnRole&, const ColumnRole&) = default;
};

/// The value of --sent-columns or --received-columns.
struct ColumnsOption {
    std::vector<ColumnRole> columns;         // empty: nothing
    std::vector<std::string> success_words;  // answers that mean that the message was stored
};
/// Reads "partition,offset,value", "value,-,answer=done=saved" and "value:order,answer:state=done".
[[nodiscard]] tl::expected<ColumnsOption, std::string> parse_columns(std::string_view text);

/// One way to read a list.
struct Reading {
    enum class Origin : std::uint8_t { cells, names, option };

    Format format;
    std::vector<ColumnRole> columns;
    Origin origin = Origin::cells;  // of the roles
    std::vector<std::string> success_words = {};
    bool skips_text = false;  // the cells do not say what some column beside the messages is
    /// A column with a few different cells, in a list without answers.
    std::optional<std::size_t> possible_answers = {};

    [[nodiscard]] std::optional<std::size_t> column_of(Role role) const;
    [[nodiscard]] bool has(Role role) const { return column_of(role).has_value(); }
    void ignore(Role role);
    /// "value, -, answer (csv:,)"
    [[nodiscard]] std::string in_words() const;
    /// The options that select this reading, for a shell.
    [[nodiscard]] std::string options(Side side) const;
};

/// One reading for each column that may hold the messages.
[[nodiscard]] OrMisfit<std::vector<Reading>> readings_of(const Table& table, const Format& format,
                                                         const ColumnsOption& option, Side side);

}  // namespace brokersim::reports::lists
