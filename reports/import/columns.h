// Assigns roles to a table's columns: from an option, else from the heading, else from the cells.
#pragma once

#include "reports/import/formats.h"
#include "reports/import/headings.h"

namespace brokersim::reports::lists {

enum class Side : std::uint8_t { sent, received };

struct ColumnRole {
    Role role = Role::other;
    std::string name = {};  // the column's name; empty in an option that lists the columns in order

    friend bool operator==(const ColumnRole&, const ColumnRole&) = default;
};

/// The value of --sent-columns or --received-columns.
struct ColumnsOption {
    std::vector<ColumnRole> columns;         // empty if the option was not given
    std::vector<std::string> success_words;  // answers that mean that the message was stored
};
/// Reads "partition,offset,value", "value,-,answer=done=saved" and "value:order,answer:state=done".
[[nodiscard]] tl::expected<ColumnsOption, std::string> parse_columns(std::string_view text);

/// One interpretation of a list: a format, and a role for each column.
struct Reading {
    enum class Origin : std::uint8_t { cells, names, option };

    Format format;
    std::vector<ColumnRole> columns;
    Origin origin = Origin::cells;  // where the roles come from
    std::vector<std::string> success_words = {};
    bool skips_text = false;  // a column was ignored, or given a role, on weak evidence
    /// In a list without a recognised answer column: the index of a column that has so few distinct
    /// values that it may hold the broker's answers.
    std::optional<std::size_t> possible_answers = {};

    [[nodiscard]] std::optional<std::size_t> column_of(Role role) const;
    [[nodiscard]] bool has(Role role) const { return column_of(role).has_value(); }
    void ignore(Role role);
    /// Describes the reading for a report: "value, -, answer (format csv:,)".
    [[nodiscard]] std::string in_words() const;
    /// The shell-quoted command-line options that select this reading.
    [[nodiscard]] std::string options(Side side) const;
};

/// The possible interpretations of a table: one for each column that may hold the payloads.
[[nodiscard]] OrMisfit<std::vector<Reading>> readings_of(const Table& table, const Format& format,
                                                         const ColumnsOption& option, Side side);

}  // namespace brokersim::reports::lists
