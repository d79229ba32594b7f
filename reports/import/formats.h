// The formats of lists. Each has a strict reader, which either parses the whole list or reports the
// first line that does not fit, and never interprets a payload.
#pragma once

#include "reports/import/columns.h"

namespace brokersim::reports::lists {

/// The value of --sent-format or --received-format.
struct FormatOption {
    std::string name = {};      // empty: the list must describe itself
    std::string argument = {};  // a separator, a pattern, or the name of a field; empty: not given
    bool is_counted = false;    // the list is the output of `uniq -c` on lines of this format
    bool is_quoted = false;     // quotes of any kind around a cell are stripped
};
[[nodiscard]] std::expected<FormatOption, std::string> parse_format(std::string_view text);
/// One line for each format.
[[nodiscard]] std::string formats_help();

/// One of the two lists, as the command line names it.
struct ListArgument {
    std::string path;  // "-": standard input
    FormatOption format = {};
    ColumnsOption columns = {};
};

struct Parsed {
    std::string format;     // as an option spells it
    OrMisfit<Table> table;  // its cells may point into the list's text, or into `source`
    std::unique_ptr<std::string> source;
};
/// Parses a list in its named format, or else in the one that its beginning shows, or else as whole
/// lines. There are several results only if the messages of the other list must settle a detail:
/// a separator that was left out, whether the console consumer printed keys, or whether lines begin
/// with partition and offset as in the manual.
[[nodiscard]] std::vector<Parsed> parse_list(std::string_view text, const ListArgument& list);

/// What a reader knows beside the text.
struct Layout {
    std::string argument;
    const ColumnsOption& columns;
    std::size_t unlabelled = 0;  // the console consumer's cells for headers and key
};
using Reader = OrMisfit<Table>(std::string_view text, const Layout& layout);
Reader read_lines, read_csv, read_split, read_words;    // delimited.cpp
Reader read_regex, read_kcat, read_console;             // patterns.cpp
Reader read_kcat_json, read_verifiable, read_dump_log;  // kafka_tools.cpp
Reader read_records, read_logfmt, read_pairs;           // records.cpp

/// Appends a JSON or Python value as a row. Returns false if the text is none.
bool add_record(Table& table, std::string_view record, std::uint32_t line);
/// The content of a text in quotes, with the escapes of JSON and Python decoded.
std::string_view decode_string(Table& table, std::string_view literal);
/// Names the columns by the table's heading, if it has one, and then removes titles, repeated
/// headings and totals.
OrMisfit<Table> take_heading(Table table, const ColumnsOption& option);

}  // namespace brokersim::reports::lists
