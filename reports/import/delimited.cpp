// Readers of formats with one record per line and a separator between its cells.
#include "files/text_input.h"
#include "reports/import/cells.h"
#include "reports/import/headings.h"
#include "reports/import/readers.h"

#include <fmt/format.h>

#include <algorithm>
#include <csv.h>
#include <new>

namespace brokersim::reports::lists {
namespace {

/// Feeds libcsv line by line, so that each row knows its line.
class CsvReader {
public:
    explicit CsvReader(char separator) {
        csv_init(&parser_, CSV_STRICT);
        csv_set_delim(&parser_, static_cast<unsigned char>(separator));
    }
    CsvReader(const CsvReader&) = delete;
    CsvReader& operator=(const CsvReader&) = delete;
    ~CsvReader() { csv_free(&parser_); }

    OrMisfit<Table> read(std::string_view text) {
        table_.expect_lines_of(text);
        for (Lines lines{text}; is_in_row_ ? lines.next_raw() : lines.next();) {
            if (!std::exchange(is_in_row_, true)) {
                table_.add_row(lines.number());
                cells_ = 0;
            }
            if (!feed(lines.text()) || !feed("\n")) {
                return misfit(lines.number(), "a quote stands inside a cell, or text behind it");
            }
            if (cells_ > columns_max) {
                return misfit(lines.number(), fmt::format("more than {} cells", columns_max));
            }
        }
        if (is_in_row_) {
            return misfit(table_.lines.back(), "a quoted cell does not end");
        }
        return std::move(table_);
    }

private:
    bool feed(std::string_view bytes) {
        // libcsv grows its buffer by this step; a constant step would take quadratic time.
        csv_set_blk_size(&parser_, csv_get_buffer_size(&parser_) + bytes.size() + 1);
        std::size_t const taken = csv_parse(
            &parser_, bytes.data(), bytes.size(),
            [](void* cell, std::size_t size, void* self) {
                auto& reader = *static_cast<CsvReader*>(self);
                reader.table_.set(reader.cells_++,
                                  reader.table_.keep({static_cast<const char*>(cell), size}));
            },
            [](int /*line_end*/, void* self) { static_cast<CsvReader*>(self)->is_in_row_ = false; },
            this);
        if (csv_error(&parser_) == CSV_ENOMEM) {
            throw std::bad_alloc{};
        }
        return taken == bytes.size();
    }

    csv_parser parser_{};
    Table table_;
    std::size_t cells_ = 0;  // number of cells read in the current row
    bool is_in_row_ = false;
};

/// Appends a line as a row. Returns false if it has too few cells.
bool add_split_row(Table& table, std::string_view line, std::uint32_t number, const Layout& layout,
                   std::vector<std::string_view>& cells) {
    std::string_view const separator = layout.argument;
    split_line(line, separator, layout.before + 1, cells);
    bool const is_whole = cells.size() > layout.before;
    cells.resize(layout.before + 1 + layout.after);
    std::string_view& wide = cells[layout.before];
    for (std::size_t column = cells.size() - 1; column > layout.before; --column) {
        wide = separator == " " ? trimmed(wide) : wide;
        std::size_t const at = wide.rfind(separator);
        if (at == wide.npos) {
            return false;
        }
        cells[column] = wide.substr(at + separator.size());
        wide = wide.substr(0, at);
    }
    table.add_row(number);
    for (std::size_t column = 0; column < cells.size(); ++column) {
        table.set(column, cells[column]);
    }
    // Accept a missing last cell: editors strip the trailing space before an empty payload.
    return is_whole || (separator == " " && !cells[layout.before - 1].empty());
}

bool is_border(std::string_view line) {
    return line.find("--") != line.npos && line.find_first_not_of("+-|: ") == line.npos;
}

/// Whether the line is the footer of psql or mysql: "(4 rows)" or "4 rows in set (0.00 sec)".
bool is_row_count(std::string_view line) {
    line.remove_prefix(line.starts_with('(') ? 1 : 0);
    std::size_t const end = line.find(" row");
    return end != line.npos && is_digits(line.substr(0, end));
}

}  // namespace

void split_line(std::string_view line, std::string_view separator, std::size_t most,
                std::vector<std::string_view>& cells) {
    cells.clear();
    while (true) {
        line = separator == " " ? trimmed(line) : line;
        std::size_t const end = cells.size() + 1 == most ? line.npos : line.find(separator);
        cells.push_back(line.substr(0, end));
        if (end == line.npos) {
            return;
        }
        line.remove_prefix(end + separator.size());
    }
}

OrMisfit<Table> read_lines(std::string_view text, const Layout& /*layout*/) {
    Table table;
    table.expect_lines_of(text);
    for (Lines lines{text}; lines.next();) {
        table.add_row(lines.number());
        table.set(0, lines.text());
    }
    table.columns.resize(1);
    return table;
}

OrMisfit<Table> read_csv(std::string_view text, const Layout& layout) {
    return CsvReader{layout.argument.front()}.read(text).and_then(take_heading);
}

OrMisfit<Table> read_split(std::string_view text, const Layout& layout) {
    Table table;
    table.expect_lines_of(text);
    std::vector<std::string_view> cells;
    for (Lines lines{text}; lines.next();) {
        if (!add_split_row(table, lines.text(), lines.number(), layout, cells)) {
            return misfit(lines.number(), fmt::format("fewer than {} cells", cells.size()));
        }
    }
    if (table.columns.size() == 1 && layout.argument != " " &&
        !has_digit(table.columns[0].cells[0])) {
        split_line(table.columns[0].cells[0], layout.argument, columns_max, cells);
        if (cells.size() > 1 && count_heading_names(cells) > 0) {
            // Rename the heading, so that each whole row is read as one payload.
            table.columns[0].cells[0] = "value";
        }
    }
    return take_heading(std::move(table));
}

OrMisfit<Table> read_words(std::string_view text, const Layout& layout) {
    Table table;
    table.expect_lines_of(text);
    std::vector<std::string_view> cells;
    for (Lines lines{text}; lines.next();) {
        split_line(lines.text(), layout.argument, layout.before + 1 + layout.after, cells);
        table.add_row(lines.number());
        for (std::size_t column = 0; column < cells.size(); ++column) {
            table.set(column, cells[column]);
        }
    }
    return take_heading(std::move(table));
}

OrMisfit<Table> read_framed(std::string_view text, const Layout& /*layout*/) {
    Lines lines{text};
    if (lines.next() && is_border(lines.text())) {
        lines.next();
    }
    std::string_view const heading = trimmed(lines.text());
    if (!lines.next() || !is_border(lines.text()) || has_digit(heading)) {
        return misfit(1, "no heading with a border below it");
    }
    std::string_view const border = lines.text();
    bool const has_sides = heading.size() > 1 && heading.starts_with('|') && heading.ends_with('|');
    auto const inside = [&](std::string_view line) {
        line = trimmed(line);
        return has_sides && line.size() > 1 ? line.substr(1, line.size() - 2) : line;
    };
    std::vector<std::string_view> cells;
    split_line(inside(heading), "|", columns_max, cells);
    Table table;
    table.has_names = true;
    Layout layout{"|", cells.size() - 1, 0};
    for (std::size_t column = 0; column < cells.size(); ++column) {
        table.columns.push_back({std::string{trimmed(cells[column])}, {}});
        if (role_of_name(cells[column]) == Role::value) {
            layout = {"|", column, cells.size() - 1 - column};
        }
    }
    while (lines.next()) {
        bool const is_frame =
            lines.text() == border || (is_row_count(lines.text()) && !Lines{lines}.next());
        if (!is_frame &&
            !add_split_row(table, inside(lines.text()), lines.number(), layout, cells)) {
            return misfit(lines.number(), "fewer cells than the heading has");
        }
    }
    return table;
}

OrMisfit<std::string> expand_counts(std::string_view text) {
    std::string expanded;
    std::size_t total = 0;
    for (Lines lines{text}; lines.next();) {
        std::string_view const line = trimmed(lines.text());
        std::size_t const end = std::min(line.find(' '), line.size());
        std::string_view const record = line.substr(std::min(end + 1, line.size()));
        auto const count = static_cast<std::size_t>(plain_number(line.substr(0, end)).value_or(0));
        if (count == 0 || line.starts_with('-')) {
            return misfit(lines.number(), "no count begins the line");
        }
        total += count;
        if (total > list_lines_max ||
            expanded.size() + count * (record.size() + 1) > large_text.bytes) {
            return misfit(lines.number(), fmt::format("the counts exceed {} lines or {} bytes",
                                                      list_lines_max, large_text.bytes));
        }
        for (std::size_t i = 0; i < count; ++i) {
            expanded.append(record).push_back('\n');
        }
    }
    return expanded;
}

}  // namespace brokersim::reports::lists
