// One strict reader per format. A reader either parses the whole list or reports the first line
// that does not fit. It never interprets a payload.
#pragma once

#include "reports/import/table.h"

namespace brokersim::reports::lists {

/// The parameters of a format.
struct Layout {
    std::string argument = {};  // the separator, kcat's format string, or the name of a field
    std::size_t before = 0;     // number of columns before the one that may contain the separator
    std::size_t after = 0;      // number of columns after it
};

// Readers that delimited.cpp defines.
OrMisfit<Table> read_lines(std::string_view text, const Layout& layout);
OrMisfit<Table> read_csv(std::string_view text, const Layout& layout);
/// Reads unquoted cells. The column at index layout.before may contain the separator.
OrMisfit<Table> read_split(std::string_view text, const Layout& layout);
/// Reads unquoted cells. The last column may contain the separator, and rows may end early.
OrMisfit<Table> read_words(std::string_view text, const Layout& layout);
/// The output of psql and mysql, and tables of Markdown.
OrMisfit<Table> read_framed(std::string_view text, const Layout& layout);
/// Undoes `uniq -c`.
OrMisfit<std::string> expand_counts(std::string_view text);
/// Splits a line into at most `most` cells; the last one gets the rest. If the separator is a
/// space, a run of spaces counts as one.
void split_line(std::string_view line, std::string_view separator, std::size_t most,
                std::vector<std::string_view>& cells);

// Reads the output of `kcat -f ARGUMENT`. kafka_tools.cpp defines this group of readers.
OrMisfit<Table> read_kcat(std::string_view text, const Layout& layout);
OrMisfit<Table> read_kcat_json(std::string_view text, const Layout& layout);
/// The output of kafka-console-consumer. layout.before: the number of unlabelled columns (headers,
/// key) before the payload.
OrMisfit<Table> read_console(std::string_view text, const Layout& layout);
OrMisfit<Table> read_verifiable(std::string_view text, const Layout& layout);

// Readers that records.cpp defines.
OrMisfit<Table> read_json(std::string_view text, const Layout& layout);
OrMisfit<Table> read_python(std::string_view text, const Layout& layout);
/// NAME=VALUE pairs among other words. If layout.argument names a pair, its value runs to the end
/// of the line.
OrMisfit<Table> read_pairs(std::string_view text, const Layout& layout);
/// Appends one JSON object as a row. Returns false if the text is not an object.
bool add_json_row(Table& table, std::string_view object, std::uint32_t line);
/// The content of a text in quotes, with the escapes of JSON and Python decoded.
std::string_view decode_string(Table& table, std::string_view literal);

}  // namespace brokersim::reports::lists
