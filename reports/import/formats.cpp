// Proposes layouts from the first lines of a list. The readers then check them against all lines.
#include "reports/import/formats.h"

#include "files/alike.h"
#include "reports/import/cells.h"
#include "reports/import/headings.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>

namespace brokersim::reports::lists {

/// The first lines of a list, split at one separator.
struct Sample {
    static constexpr std::size_t rows_max = 200;
    // A list with more columns needs a heading or an option.
    static constexpr std::size_t cells_max = 12;

    std::string separator;
    bool has_quotes;                                       // anywhere in the list
    std::vector<std::vector<std::string_view>> rows = {};  // sorted by their number of cells
    std::vector<std::string_view> last_cells = {};
    std::vector<std::string_view> first = {};
    std::vector<std::string_view> heading = {};

    Sample(std::string_view text, std::string_view between)
        : separator{between}, has_quotes{text.find('"') != text.npos} {
        for (Lines lines{text}; rows.size() < rows_max && lines.next();) {
            std::string_view const line = trimmed(lines.text());
            split_line(line, separator, columns_max, rows.emplace_back());
            last_cells.push_back(line.substr(line.rfind(separator) + 1));
            if (rows.size() <= heading_rows && heading.empty() && !has_digit(line) &&
                2 * count_heading_names(rows.back()) >
                    std::max<std::size_t>(rows.back().size(), 2)) {
                heading = rows.back();
            }
        }
        first = rows.empty() ? first : rows.front();
        std::ranges::sort(rows, {}, [](const auto& row) { return row.size(); });
    }
    [[nodiscard]] std::size_t usual_cells() const {
        return !heading.empty() ? heading.size() : rows.empty() ? 1 : rows[rows.size() / 2].size();
    }
};

using Layouts = std::vector<Layout>;

struct FormatRow {
    enum class Kind : std::uint8_t { whole, records, fields, cells };

    std::string_view name;
    std::string_view argument;
    std::string_view summary;
    OrMisfit<Table> (*read)(std::string_view, const Layout&);
    /// With Kind::records, detection tries no later format once this one fits. With Kind::cells,
    /// the format's argument is a separator.
    Kind kind;
    /// The layouts that detection tries; nullptr: the format has one layout.
    Layouts (*layouts)(const Sample&, const FormatOption&) = nullptr;
};

namespace {

Layouts csv_layouts(const Sample& sample, const FormatOption& option) {
    // Skip CSV for unquoted text that another format reads equally well: `lines` reads a single
    // column, and `words` reads space-separated cells.
    bool const is_likely = sample.usual_cells() > 1 ? sample.has_quotes || sample.separator != " "
                                                    : sample.has_quotes && option.name.empty() &&
                                                          is_in(", \t", sample.separator);
    bool const is_named =
        !option.argument.empty() || (!option.name.empty() && sample.separator == ",");
    return is_likely || is_named ? Layouts{{sample.separator}} : Layouts{};
}

Layouts split_layouts(const Sample& sample, const FormatOption& option) {
    constexpr std::size_t before_max = 6;
    constexpr std::size_t after_max = 3;
    if (option.columns > 0) {
        return {{sample.separator, option.value_column, option.columns - 1 - option.value_column}};
    }
    Layouts layouts;
    for (std::size_t i = 0; i < sample.heading.size(); ++i) {
        if (role_of_name(sample.heading[i]) == Role::value) {
            layouts.push_back({sample.separator, i, sample.heading.size() - 1 - i});
        }
    }
    // Also try whole lines below a heading: each row of the file may be one payload.
    if (count_heading_names(sample.first) > 0 && std::ranges::count(sample.first, "offset") == 0) {
        layouts.push_back({sample.separator, 0, 0});
    }
    // Allow columns after the payload only if the last cells look like numbers or answers, rather
    // than like the last words of sentences.
    std::set<std::string_view> words(sample.last_cells.begin(), sample.last_cells.end());
    bool const ends_in_column =
        2 * words.size() <= sample.rows.size() + 2 || std::ranges::any_of(words, is_digits) ||
        std::ranges::any_of(words, [](auto cell) { return word_of(cell) == Word::stored; });
    for (std::size_t before = 0; sample.heading.empty() && before <= before_max; ++before) {
        for (std::size_t after = 0; after <= (ends_in_column ? after_max : 0); ++after) {
            if ((before + after > 0 || !option.name.empty()) &&
                before + after < sample.usual_cells()) {
                layouts.push_back({sample.separator, before, after});
            }
        }
    }
    return layouts;
}

Layouts words_layouts(const Sample& sample, const FormatOption& option) {
    if (option.columns > 0 || !sample.heading.empty()) {
        return {
            {sample.separator, (option.columns > 0 ? option.columns : sample.heading.size()) - 1}};
    }
    Layouts layouts;
    for (std::size_t const cells :
         std::set{sample.usual_cells(), sample.rows.empty() ? 1 : sample.rows.front().size()}) {
        // If all cells but the last are numbers, the `split` format already covers this layout.
        bool const has_early_text = std::ranges::any_of(sample.rows, [&](const auto& row) {
            return row.size() < cells ||
                   !std::all_of(row.begin(), row.begin() + static_cast<std::ptrdiff_t>(cells - 1),
                                is_digits);
        });
        if (cells > 1 && cells <= Sample::cells_max && (has_early_text || !option.name.empty())) {
            layouts.push_back({sample.separator, cells - 1});
        }
    }
    return layouts;
}

Layouts console_layouts(const Sample& sample, const FormatOption& /*option*/) {
    return {{sample.separator, 0}, {sample.separator, 1}, {sample.separator, 2}};
}

/// One layout for each field name in the first lines that may denote the payload.
Layouts pairs_layouts(const Sample& sample, const FormatOption& option) {
    if (!option.argument.empty()) {
        return {{option.argument}};
    }
    std::set<std::string_view> names;
    for (const auto& row : sample.rows) {
        for (std::size_t i = 0; i < row.size(); ++i) {
            std::string_view const name = row[i].substr(0, row[i].find('='));
            bool const is_pair =
                name.size() < row[i].size() || (i + 1 < row.size() && row[i + 1] == "=");
            if (is_pair && role_of_name(name) == Role::value) {
                names.insert(name);
                break;
            }
        }
    }
    Layouts layouts;
    for (std::string_view const name : names) {
        layouts.push_back({std::string{name}});
    }
    return layouts;
}

Layouts kcat_layouts(const Sample& /*sample*/, const FormatOption& option) {
    return option.name.empty() ? Layouts{} : Layouts{{option.argument}};
}

using enum FormatRow::Kind;
/// In the order in which detection tries them.
constexpr std::array<FormatRow, 13> format_rows{{
    {"table", "", "a table as psql, mysql or Markdown draws it", read_framed, records},
    {"lines", "", "each line is a message", read_lines, whole},
    {"kcat", ":FORMAT", "kcat -f FORMAT", read_kcat, whole, kcat_layouts},
    {"kcat-json", "", "kcat -J", read_kcat_json, records},
    {"verifiable", "", "kafka-verifiable-producer, or -consumer --verbose", read_verifiable,
     records},
    {"json", "", "objects or arrays: one per line, indented, or in an array", read_json, records},
    {"python", "", "dicts, tuples and ConsumerRecord(..) as Python prints them", read_python,
     records},

    {"console", "[:SEP]", "kafka-console-consumer with print.offset and the like", read_console,
     cells, console_layouts},
    {"pairs", "[:NAME]", "NAME=VALUE pairs; the message is the rest of the line behind NAME=",
     read_pairs, fields, pairs_layouts},
    {"logfmt", "", "NAME=VALUE pairs and words; values with blanks are quoted", read_pairs, fields},
    {"csv", "[:SEP]", "RFC 4180", read_csv, cells, csv_layouts},
    {"split", "[:SEP]", "cells without quoting; the message may contain SEP", read_split, cells,
     split_layouts},
    {"words", "[:SEP]", "cells without quoting; the last one may contain SEP", read_words, cells,
     words_layouts},
}};

bool is_allowed(const FormatRow& row, const FormatOption& option) {
    // Programs write TSV with and without quoting.
    bool const is_tsv = option.name == "tsv" && (row.name == "csv" || row.name == "split");
    return option.name.empty() || option.name == row.name || is_tsv;
}

/// One sample per candidate separator; only one if a heading with known names decides the
/// separator.
std::vector<Sample> samples_of(std::string_view text, const FormatOption& option) {
    if (!option.argument.empty()) {
        return {{text, option.argument}};
    }
    std::vector<Sample> samples;
    for (std::string_view const separator : {"\t", ";", "|", ",", " "}) {
        if (!samples.emplace_back(text, separator).heading.empty()) {
            return {samples.back()};
        }
    }
    return samples;
}

std::ptrdiff_t count_quoted_columns(const Table& table) {
    auto const is_quoted = [](std::string_view cell) {
        return unquoted(cell).size() < cell.size();
    };
    return std::ranges::count_if(table.columns, [&](const Column& column) {
        auto const first = std::ranges::find_if_not(column.cells, &std::string_view::empty);
        return first != column.cells.end() &&
               std::all_of(first, column.cells.end(),
                           [&](auto cell) { return cell.empty() || is_quoted(cell); });
    });
}

void remove_quotes(Table& table) {
    for (Column& column : table.columns) {
        for (std::string_view& cell : column.cells) {
            cell = trimmed(decode_string(table, cell));
        }
    }
}

/// text: if the option says `counted`, expand_counts() has already been applied.
void try_formats(std::string_view text, const FormatOption& option,
                 const std::function<void(const Format&, OrMisfit<Table>&)>& visit) {
    std::vector<Sample> const samples = samples_of(text, option);
    std::vector<Sample> const by_blanks{{text, " "}};

    std::set<std::pair<std::string, std::size_t>>
        regular;  // (separator, column count) that csv has already read: skip them
    bool has_records = false;
    auto const attempt = [&](const FormatRow& row, const Layout& layout) {
        if (regular.contains({layout.argument, layout.before + 1 + layout.after})) {
            return;
        }
        Format format{&row, layout, option.is_counted, option.is_quoted};
        OrMisfit<Table> table = row.read(text, layout);
        if (table && row.name == "csv" && !samples.front().has_quotes) {
            regular.emplace(layout.argument, table->columns.size());
        }
        has_records =
            has_records ||
            (table && (table->has_names || table->columns.size() > 1 || text.starts_with('[')) &&
             (row.kind == records || row.name == "console"));
        // If one column is quoted, the quotes may belong to the payloads, so try both ways. If
        // several are, strip them.
        auto const quoted = table && option.name.empty() ? count_quoted_columns(*table) : 0;
        if (!format.is_quoted && quoted < 2) {
            visit(format, table);
        }
        if (table && (format.is_quoted || quoted > 0)) {
            format.is_quoted = true;
            remove_quotes(*table);
        }
        if (format.is_quoted) {
            visit(format, table);
        }
    };
    for (const FormatRow& row : format_rows) {
        if (has_records || !is_allowed(row, option)) {
            continue;
        }
        for (const Sample& sample : row.kind == cells ? samples : by_blanks) {
            for (const Layout& layout : row.layouts ? row.layouts(sample, option) : Layouts(1)) {
                attempt(row, layout);
            }
        }
    }
}

/// Whether the text looks like output of `uniq -c`, which right-aligns its counts: GNU to a width
/// of 7, BSD to 4.
bool looks_counted(std::string_view text) {
    Lines lines{text};
    std::string_view const line = lines.next() ? lines.text() : "";
    std::size_t const end = line.find(' ', std::min(line.find_first_not_of(' '), line.size()));
    return line.starts_with(' ') && (end == 7 || end == 4);
}

}  // namespace

std::string Format::name() const {
    std::string text =
        fmt::format("{}{}{}", is_counted ? "counted:" : "", is_quoted ? "quoted:" : "", row->name);
    if (!layout.argument.empty()) {
        text += ':' + (layout.argument == "\t" ? "\\t" : layout.argument);
    }
    return text;
}

bool Format::has_fields() const {
    return row->kind == records || row->kind == fields;
}

bool Format::may_hold_messages(std::size_t column) const {
    return row->read != read_split || column == layout.before;
}

OrMisfit<Table> Format::read(std::string_view text) const {
    std::unique_ptr<std::string> source;
    if (is_counted) {
        source = std::make_unique<std::string>(expand_counts(text).value_or(""));
    }
    return row->read(source ? *source : text, layout).map([&](Table table) {
        table.source = std::move(source);
        if (is_quoted) {
            remove_quotes(table);
        }
        return table;
    });
}

tl::expected<FormatOption, std::string> parse_format(std::string_view text) {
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
        return tl::unexpected{
            fmt::format("{} is none of these formats:\n{}", cited(option.name), formats_help())};
    }
    if (row != format_rows.end() &&
        (option.argument.empty()
             ? row->argument.starts_with(':')
             : row->argument.empty() || (row->name == "csv" && option.argument.size() > 1))) {
        return tl::unexpected{fmt::format("write {}{}", row->name, row->argument)};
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

void for_each_table(std::string_view text, const FormatOption& option,
                    const std::function<void(const Format&, OrMisfit<Table>&)>& visit) {
    if (option.is_counted || (option.name.empty() && looks_counted(text))) {
        FormatOption counted = option;
        counted.is_counted = true;
        auto const expanded = expand_counts(text);
        if (expanded) {
            try_formats(*expanded, counted, visit);
        } else {
            OrMisfit<Table> failure = tl::unexpected{expanded.error()};
            visit({&*std::ranges::find(format_rows, "lines", &FormatRow::name), {}, true}, failure);
        }
        // A width of 7 can only be GNU uniq; a width of 4 may also be an aligned column of offsets.
        if (option.is_counted || (text.find(' ', text.find_first_not_of(' ')) == 7 &&
                                  (expanded || !expanded.error().text.starts_with("no count")))) {
            return;
        }
    }
    try_formats(text, option, visit);
}

}  // namespace brokersim::reports::lists
