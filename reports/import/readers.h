// One strict reader for each format. A reader takes the whole list or names the first line that
// does not fit. It never looks into a payload.
#pragma once

#include "reports/import/table.h"

namespace brokersim::reports::lists {

/// The parameters of a format.
struct Layout {
    std::string argument = {};  // the separator, kcat's format string, or the name of a field
    std::size_t before = 0;     // columns before the one that takes the remaining separators
    std::size_t after = 0;      // columns behind it
};

// delimited.cpp
OrMisfit<Table> read_lines(std::string_view text, const Layout& layout);
OrMisfit<Table> read_csv(std::string_view text, const Layout& layout);
/// Cells without quoting. The column at `before` may contain the separator.
OrMisfit<Table> read_split(std::string_view text, const Layout& layout);
/// The same for the last column; rows may end early.
OrMisfit<Table> read_words(std::string_view text, const Layout& layout);
/// The output of psql and mysql, and tables of Markdown.
OrMisfit<Table> read_framed(std::string_view text, const Layout& layout);
/// Undoes `uniq -c`.
OrMisfit<std::string> expand_counts(std::string_view text);
/// Splits a line into at most `most` cells; the last one has the rest. Blanks separate in runs.
void split_line(std::string_view line, std::string_view separator, std::size_t most,
                std::vector<std::string_view>& cells);

// kafka_tools.cpp
/// The output of `kcat -f ARGUMENT`.
OrMisfit<Table> read_kcat(std::string_view text, const Layout& layout);
OrMisfit<Table> read_kcat_json(std::string_view text, const Layout& layout);
/// before: the columns for headers and key, which have no label.
OrMisfit<Table> read_console(std::string_view text, const Layout& layout);
OrMisfit<Table> read_verifiable(std::string_view text, const Layout& layout);

// records.cpp
OrMisfit<Table> read_json(std::string_view text, const Layout& layout);
OrMisfit<Table> read_python(std::string_view text, const Layout& layout);
/// NAME=VALUE pairs among other words. If the layout names a pair, its value ends the line.
OrMisfit<Table> read_pairs(std::string_view text, const Layout& layout);
/// Appends one JSON object as a row. Returns false if it is none.
bool add_json_row(Table& table, std::string_view object, std::uint32_t line);
/// The content of a text in quotes, with the escapes of JSON and Python decoded.
std::string_view decode_string(Table& table, std::string_view literal);

}  // namespace brokersim::reports::lists
