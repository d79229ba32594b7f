// Recognises the formats that describe themselves, and calls the readers.
#include "reports/import/formats.h"

#include "files/text_input.h"
#include "reports/import/cells.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace brokersim::reports::lists {
namespace {

struct FormatRow {
    std::string_view name;
    std::string_view argument;
    std::string_view summary;
    Reader* read;
    std::string_view mark = {};  // a pattern for a line near the beginning that shows the format
};

constexpr std::array<FormatRow, 15> format_rows{{
    {"lines", "", "each line is a message", read_lines},
    {"csv", "[:SEP]", "RFC 4180", read_csv},
    {"regex", ":PATTERN", "lines that match, with groups such as (?P<value>..) and (?P<offset>..)",
     read_regex},
    {"kcat-json", "", "kcat -J", read_kcat_json,
     R"(\{"topic": ?".*, ?"partition": ?\d+, ?"offset": ?\d+, ?"ts.*"payload": ?.*)"},
    {"kcat", ":FORMAT", "kcat -f FORMAT", read_kcat},
    {"console", "[:SEP]", "kafka-console-consumer with print.offset and the like", read_console,
     R"(((Create|LogAppend)Time:-?\d+|NO_TIMESTAMP|Partition:\d+|Offset:\d+) *[\t;|, ].*)"},
    {"verifiable", "", "kafka-verifiable-producer, or -consumer --verbose", read_verifiable,
     R"re(\{("timestamp": ?\d+, ?)?"name": ?"(startup_\w+|producer_send_\w+|record_data)".*)re"},
    {"dump-log", "", "kafka-dump-log --print-data-log", read_dump_log,
     R"(baseOffset: \d+ lastOffset: \d+ .*|Dumping .*\d{20}\.log)"},
    {"json", "", "objects or arrays: one per line, indented, or in an array", read_records},
    {"python", "", "dicts, tuples and ConsumerRecord(..) as Python prints them", read_records},
    {"table", "", "a table as psql, mysql or Markdown draws it", read_split},
    {"logfmt", "", "NAME=VALUE pairs and words; values with blanks are quoted", read_logfmt},
    {"pairs", "[:NAME]",
     "NAME=VALUE pairs; the message is the rest of the line behind NAME=", read_pairs},
    {"split", "[:SEP]", "cells without quoting; the message may contain SEP", read_split},
    {"words", "[:SEP]", "cells without quoting; the last one may contain SEP", read_words},
}};

/// Undoes `uniq -c`.
OrMisfit<std::string> expand_counts(std::string_view text) {
    std::string expanded;
    std::size_t total = 0;
    for (Lines lines{text}; lines.next();) {
        Row const cells = split_line(lines.text(), " ", 2);
        std::string_view const record = cells.size() > 1 ? cells[1] : "";
        auto count =
            static_cast<std::size_t>(is_digits(cells[0]) ? plain_number(cells[0]).value_or(0) : 0);
        if (count == 0 || (total += count) > list_lines_max ||
            expanded.size() + count * (record.size() + 1) > large_text.bytes) {
            return misfit(lines.number(), count == 0 ? "no count begins the line"
                                                     : "the counts exceed the limits of a list");
        }
        for (; count > 0; --count) {
            expanded.append(record).push_back('\n');
        }
    }
    return expanded;
}

/// Whether it is a border of a table, or the footer of psql or mysql.
bool is_frame(std::string_view line) {
    static const Pattern frame{R"([+|: -]*--[+|: -]*|\(\d+ rows?\)|\d+ rows? in set.*)"};
    return frame.is(line);
}

OrMisfit<std::string> without_frame(std::string_view text) {
    std::string rows;
    std::optional<bool> has_sides;  // decided by the heading
    for (Lines lines{text}; lines.next_raw(); rows += '\n') {
        if (std::string_view const line = trimmed(lines.text());
            line.size() > 1 && !is_frame(line)) {
            has_sides = has_sides.value_or(line.starts_with('|') && line.ends_with('|'));
            rows += *has_sides ? line.substr(1, line.size() - 2) : line;
        }
    }
    return text.find("--") == text.npos ? misfit(1, "no heading with a border below it")
                                        : OrMisfit<std::string>{rows};
}

Parsed parse_as(std::string_view text, const FormatOption& format, const FormatRow& row,
                Layout layout) {
    std::string name =
        fmt::format("{}{}{}{}{}", format.is_counted ? "counted:" : "",
                    format.is_quoted ? "quoted:" : "", row.name, layout.argument.empty() ? "" : ":",
                    layout.argument == "\t" ? "\\t" : layout.argument);
    bool const is_framed = row.name == "table";
    layout.argument = is_framed ? "|" : layout.argument;
    auto other = is_framed ? without_frame(text) : format.is_counted ? expand_counts(text) : "";
    auto source = std::make_unique<std::string>(other ? std::move(*other) : "");
    auto table = other ? row.read(is_framed || format.is_counted ? *source : text, layout)
                       : std::unexpected{other.error()};
    for (std::size_t i = 0; table && format.is_quoted && i < table->columns.size(); ++i) {
        for (std::string_view& cell : table->columns[i].cells) {
            cell = trimmed(decode_string(*table, cell));
        }
    }
    return {std::move(name), std::move(table), std::move(source)};
}

/// The format that the first lines of a list show: the output of a tool, or cells with a heading.
FormatOption recognised(std::string_view text, const ColumnsOption& columns) {
    constexpr std::size_t titles_max = 9;
    constexpr std::size_t log_lines_max = 200;  // the verifiable tools log their settings first
    for (const FormatRow& format : format_rows) {
        Pattern const mark{format.mark};
        Lines lines{text};
        for (std::size_t row = 0; row < log_lines_max && lines.next(); ++row) {
            if ((row == 0 || format.name == "verifiable") && mark.is(lines.text())) {
                return {std::string{format.name}};
            }
        }
    }
    Lines lines{text};
    for (std::size_t row = 0; row <= titles_max && lines.next(); ++row) {
        for (std::string const separator : {",", "\t", ";", "|"}) {
            Row const cells = split_line(lines.text(), separator);
            if (columns.is_heading(cells, row) &&
                (cells.size() > 1 || role_of_name(cells[0]) == Role::value)) {
                bool const is_table =
                    separator == "|" && lines.next() && is_frame(trimmed(lines.text()));
                return is_table ? FormatOption{"table"} : FormatOption{"csv", separator};
            }
        }
    }
    return {};
}

}  // namespace

std::expected<FormatOption, std::string> parse_format(std::string_view text) {
    auto const take = [&](std::string_view prefix) {
        bool const is_there = text.substr(0, text.find(':')) == prefix;
        text.remove_prefix(is_there ? std::min(prefix.size() + 1, text.size()) : 0);
        return is_there;
    };
    FormatOption option{.is_counted = take("counted"), .is_quoted = take("quoted")};
    option.name = text.substr(0, text.find(':'));
    option.argument = text.substr(std::min(option.name.size() + 1, text.size()));
    auto const row = std::ranges::find(format_rows, option.name, &FormatRow::name);
    if (option.name == "tsv" || option.argument == "\\t") {
        option.argument = "\t";
    } else if (!option.name.empty() && row == format_rows.end()) {
        return std::unexpected{
            fmt::format("{} is none of these formats:\n{}", cited(option.name), formats_help())};
    }
    if (row != format_rows.end() &&
        (option.argument.empty()
             ? row->argument.starts_with(':')
             : row->argument.empty() || (row->name == "csv" && option.argument.size() > 1))) {
        return std::unexpected{fmt::format("write {}{}", row->name, row->argument)};
    }
    return option;
}

std::string formats_help() {
    std::string text;
    for (const FormatRow& row : format_rows) {
        text +=
            fmt::format("  {:15}{}\n", fmt::format("{}{}", row.name, row.argument), row.summary);
    }
    return text +
           "  tsv            csv or split, with tabs\n"
           "  counted[:F]    the format F behind the counts of uniq -c\n"
           "  quoted[:F]     the format F with quotes around its cells, such as b'm1'";
}

std::vector<Parsed> parse_list(std::string_view text, const ListArgument& list) {
    FormatOption const shown = recognised(text, list.columns);
    const FormatOption& format = list.format;
    std::string const name = format.name.empty() ? shown.name : format.name;
    std::string const argument =
        name == shown.name && format.argument.empty() ? shown.argument : format.argument;
    bool const is_told = !list.columns.columns.empty();  // named columns leave only the syntax open
    Lines first{text};
    first.next();
    std::vector<Parsed> all;
    for (const FormatRow& row : format_rows) {
        // Programs write TSV with and without quoting.
        bool const is_meant = name.empty()
                                  ? row.name == "lines" || row.name == "words" ||
                                        (is_told && (row.name == "csv" || row.name == "json"))
                              : name == "tsv" ? row.name == "csv" || row.name == "split"
                                              : row.name == name;
        bool const is_open = argument.empty() && row.argument == "[:SEP]";
        for (std::string const separator : {",", "\t", ";", "|", " "}) {
            bool const is_tried =
                !is_open || (name.empty() && !is_told)
                    ? separator == " "
                    : separator == "," || first.text().find(separator) != text.npos;
            for (std::size_t keys = 0; is_meant && is_tried && keys <= (name == "console" ? 2 : 0);
                 ++keys) {
                all.push_back(parse_as(text, format, row,
                                       {is_open ? separator : argument, list.columns, keys}));
            }
        }
    }
    return all;
}

}  // namespace brokersim::reports::lists
