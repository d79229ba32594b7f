// The ways to read a list as a table, each with its headings.
#pragma once

#include "reports/csv_columns.h"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <string>
#include <vector>

namespace brokersim::reports {

/// One way to read a list, and what its first line says.
struct Reading {
    CsvTable table;
    std::vector<std::optional<CsvField>> named;  // by column, if the first line has headings
    bool has_heading = false;
    std::optional<std::size_t> value_column = {};  // as the user says

    [[nodiscard]] std::size_t first_row() const { return has_heading ? 1U : 0U; }
    /// Whether the column may hold the messages.
    [[nodiscard]] bool may_be_value(std::size_t column) const {
        if (value_column || !has_heading) {
            return column == value_column.value_or(column);
        }
        bool const is_named = std::find(named.begin(), named.end(), CsvField::value) != named.end();
        return is_named ? named[column] == CsvField::value : !named[column].has_value();
    }
};

/// All readings of a list, whole lines first; a single one if the user names the columns. roles:
/// empty if not.
[[nodiscard]] std::vector<Reading> read_as(const std::vector<std::string>& lines,
                                           const std::vector<CsvField>& roles);

}  // namespace brokersim::reports
