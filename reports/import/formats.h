// The table of formats: their names, their readers, and the layouts that detection tries.
#pragma once

#include "reports/import/readers.h"

#include <optional>

namespace brokersim::reports::lists {

struct FormatRow;

/// A format with all its parameters.
struct Format {
    const FormatRow* row = nullptr;
    Layout layout = {};
    bool is_counted = false;  // the list is the output of `uniq -c` on lines of this format
    bool is_quoted = false;   // quotes of any kind around a cell are stripped

    /// The format as an option spells it: "split:,", "counted:lines".
    [[nodiscard]] std::string name() const;
    /// Whether the format has named fields, so that options should select columns by name.
    [[nodiscard]] bool has_fields() const;
    /// Whether the format allows the messages to be in this column.
    [[nodiscard]] bool may_hold_messages(std::size_t column) const;
    [[nodiscard]] OrMisfit<Table> read(std::string_view text) const;
};

/// The format that the user specified. Detection chooses whatever is left unspecified.
struct FormatOption {
    std::string name = {};      // empty: any
    std::string argument = {};  // the separator or other argument of the format; empty: any
    bool is_counted = false;
    bool is_quoted = false;
    std::size_t columns = 0;  // the number of columns; 0: any
    std::size_t value_column = 0;
};
[[nodiscard]] tl::expected<FormatOption, std::string> parse_format(std::string_view text);

/// One line for each format.
[[nodiscard]] std::string formats_help();

/// Parses the list in each format that the option allows. A table is valid only during the call of
/// `visit`.
void for_each_table(std::string_view text, const FormatOption& option,
                    const std::function<void(const Format&, OrMisfit<Table>&)>& visit);

}  // namespace brokersim::reports::lists
