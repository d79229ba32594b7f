// What the headings of a list name, in several languages.
#pragma once

#include "reports/csv_columns.h"

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

namespace brokersim::reports {

/// What a heading names, if it has no other words.
[[nodiscard]] std::optional<CsvField> role_of_heading(const std::string& cell);
[[nodiscard]] bool names_topic(const std::string& cell);
/// What the cells of a row name, if it has headings and no numbers.
[[nodiscard]] std::vector<std::optional<CsvField>> headings_in(const std::vector<std::string>& row);
/// How many of them name a column.
[[nodiscard]] std::size_t count_known(const std::vector<std::optional<CsvField>>& named);

}  // namespace brokersim::reports
