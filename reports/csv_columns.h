// Finds out what the columns of two lists have.
//
// Headings name them, else their content does: the message is what both lists have in common,
// partitions and offsets are numbers, answers are words such as "ok", or errors.
#pragma once

#include "reports/csv_table.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim::reports {

/// What a column has. other: nothing that is needed, such as a time.
enum class CsvField : std::uint8_t { other, value, partition, offset, answer };
[[nodiscard]] std::string_view csv_field_name(CsvField role);

/// A column as a user names it.
struct CsvRole {
    CsvField field = CsvField::other;
    std::vector<std::string> success_words = {};  // answers that mean that the message was stored
};

/// The roles of the columns, as a user names them; empty: to be found.
struct CsvColumns {
    std::vector<CsvRole> sent;
    std::vector<CsvRole> received;
};

/// Reads "partition,offset,value" and "value,answer=done=saved"; "-" is a column that is not
/// needed. Returns nothing if a word is unknown, or if `value` is not there exactly once.
[[nodiscard]] std::vector<CsvRole> csv_roles(const std::string& words);

/// A list as a table with known columns.
struct CsvSheet {
    CsvTable table;
    std::vector<CsvField> roles;
    bool has_heading = false;                     // the first row
    std::vector<std::string> success_words = {};  // as the user says

    /// The first column with this role.
    [[nodiscard]] std::optional<std::size_t> column_of(CsvField role) const;
};

struct CsvSheets {
    CsvSheet sent;
    CsvSheet received;
    bool may_be_offsets = false;      // what was taken for the messages
    std::string second_heading = {};  // one that names other columns; empty: there is none
    /// If whole lines are the messages, but may have offsets: the roles of that reading.
    std::vector<CsvField> roles_with_offsets = {};
};

/// Returns nothing if the lists have no message in common, and the user did not name the columns.
[[nodiscard]] std::optional<CsvSheets> find_columns(const std::vector<std::string>& sent,
                                                    const std::vector<std::string>& received,
                                                    const CsvColumns& columns);

}  // namespace brokersim::reports
