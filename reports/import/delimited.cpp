// Readers of formats with one record per line and a separator between its cells, and their
// headings.
#include "files/alike.h"
#include "reports/import/formats.h"

#include <fmt/format.h>

#include <algorithm>
#include <csv.h>
#include <new>

namespace brokersim::reports::lists {
namespace {

/// Reads unquoted cells. The message's cell, or with `is_last_wide` the last one, may contain the
/// separator. Without a heading or an option there are three: partition, offset and message.
OrMisfit<Table> read_unquoted(std::string_view text, const Layout& layout, bool is_last_wide) {
    std::string_view const separator = layout.argument;
    const ColumnsOption& option = layout.columns;
    Lines first{text};
    Row const names = split_line(first.next() ? first.text() : "", separator);
    std::vector<ColumnRole> columns =
        option.is_in_order() ? option.columns : std::vector<ColumnRole>{{}, {}, {Role::value}};
    if (!option.is_in_order() && option.is_heading(names, 0)) {
        columns.clear();
        for (std::string_view const name : names) {
            columns.push_back({option.is_heading({name}, 0) ? Role::value : Role::other});
        }
    }
    std::size_t const last = columns.size() - 1;
    std::size_t const wide = is_last_wide ? last : *Reading{"", columns}.column_of(Role::value);
    Table table;
    for (Lines lines{text}; lines.next();) {
        Row cells = split_line(lines.text(), separator, wide + 1);
        // Editors strip the space before an empty payload.
        bool fits = is_last_wide || cells.size() + (separator == " " ? 1 : 0) > wide;
        cells.resize(last + 1, "");
        table.add_row(lines.number());
        for (std::size_t column = last + 1; fits && column-- > 0;) {
            if (column > wide) {
                std::string_view const rest = separator == " " ? trimmed(cells[wide]) : cells[wide];
                std::size_t const at = rest.rfind(separator);
                fits = at != rest.npos;
                cells[column] = rest.substr(fits ? at + separator.size() : 0);
                cells[wide] = rest.substr(0, at);
            }
            table.set(column, cells[column]);
        }
        if (!fits) {
            return misfit(lines.number(), fmt::format("fewer than {} cells", last + 1));
        }
    }
    return take_heading(std::move(table), layout.columns);
}

Row row_of(const Table& table, std::size_t row) {
    Row cells;
    for (const Column& column : table.columns) {
        cells.push_back(column.cells[row]);
    }
    return cells;
}

/// Among the first rows. The rows above it are titles, which leave cells empty.
std::optional<std::size_t> find_heading(const Table& table, const ColumnsOption& option) {
    constexpr std::size_t rows_max = 10;
    std::optional<std::size_t> found;
    for (std::size_t row = 0; row < std::min(table.lines.size(), rows_max); ++row) {
        Row const cells = row_of(table, row);
        found = option.is_heading(cells, row) ? row : found;
        if (std::ranges::any_of(cells, is_digits) || (found && !cells.back().empty())) {
            break;
        }
    }
    return found;
}

/// Whether the last row is a spreadsheet's footer: "Total", or just the number of rows.
bool ends_in_sums(const Table& table, std::size_t records) {
    static const Pattern total{"totals?:?|sum|summe|gesamt"};
    Row const last = row_of(table, table.lines.size() - 1);
    Row const before = row_of(table, table.lines.size() - 2);
    auto const empty = std::ranges::count(last, "");
    for (std::size_t i = 0; i < last.size() && empty > std::ranges::count(before, ""); ++i) {
        if (total.is(folded(last[i])) || (last[i] == std::to_string(records) &&
                                          !is_digits(before[i]) && empty + 1 == std::ssize(last))) {
            return true;
        }
    }
    return false;
}

}  // namespace

OrMisfit<Table> take_heading(Table table, const ColumnsOption& option) {
    std::optional<std::size_t> const heading = find_heading(table, option);
    if (!heading) {
        return table;
    }
    Row const names = row_of(table, *heading);
    std::size_t const rows = table.lines.size();
    bool const has_sums = rows > *heading + 2 && ends_in_sums(table, rows - *heading - 2);
    if (names.size() == 1) {
        table.remark = fmt::format(
            "line {}, {}, counts as a heading; if it is a message, name the format `lines`",
            table.lines[*heading], cited(names[0]));
    }
    table.erase_rows([&](std::size_t row) {
        bool const is_repeated = names.size() > 1 && table.columns[0].cells[row] == names[0] &&
                                 row_of(table, row) == names;
        return row <= *heading || is_repeated || (has_sums && row + 1 == rows);
    });
    for (std::size_t i = 0; i < names.size(); ++i) {
        Column& column = table.columns[i];
        column.name = unquoted(names[i]);
        auto const extra = std::ranges::find_if_not(column.cells, &std::string_view::empty);
        if (names[i].data() == nullptr && extra != column.cells.end()) {
            return misfit(table.lines[static_cast<std::size_t>(extra - column.cells.begin())],
                          "more cells than the heading has");
        }
    }
    table.has_names = true;
    return table;
}

OrMisfit<Table> read_lines(std::string_view text, const Layout& /*layout*/) {
    Table table;
    for (Lines lines{text}; lines.next();) {
        table.add_row(lines.number());
        table.set(0, lines.text());
    }
    return table;
}

OrMisfit<Table> read_csv(std::string_view text, const Layout& layout) {
    struct State {
        Table table;
        std::size_t cells = 0;  // of the current row
        bool is_in_row = false;
    } state;
    csv_parser parser{};
    csv_init(&parser, CSV_STRICT);
    std::unique_ptr<csv_parser, decltype(&csv_free)> const closer{&parser, csv_free};
    csv_set_delim(&parser, static_cast<unsigned char>(layout.argument.front()));
    auto const on_cell = [](void* cell, std::size_t size, void* of) {
        auto& [table, cells, is_in_row] = *static_cast<State*>(of);
        table.set(cells++, table.keep({static_cast<const char*>(cell), size}));
    };
    auto const on_row = [](int /*end*/, void* of) { static_cast<State*>(of)->is_in_row = false; };
    // Line by line, so that each row knows its line.
    for (Lines lines{text}; state.is_in_row ? lines.next_raw() : lines.next();) {
        if (!std::exchange(state.is_in_row, true)) {
            state.table.add_row(lines.number());
            state.cells = 0;
        }
        std::string const line = std::string{lines.text()} + '\n';
        // libcsv grows its buffer by this step; a constant step would take quadratic time.
        csv_set_blk_size(&parser, csv_get_buffer_size(&parser) + line.size());
        bool const fits =
            csv_parse(&parser, line.data(), line.size(), on_cell, on_row, &state) == line.size();
        if (csv_error(&parser) == CSV_ENOMEM) {
            throw std::bad_alloc{};
        }
        if (!fits || state.cells > columns_max) {
            return misfit(lines.number(), fits ? fmt::format("more than {} cells", columns_max)
                                               : "a quote stands inside a cell, or text behind it");
        }
    }
    return state.is_in_row ? misfit(state.table.lines.back(), "a quoted cell does not end")
                           : take_heading(std::move(state.table), layout.columns);
}

OrMisfit<Table> read_split(std::string_view text, const Layout& layout) {
    return read_unquoted(text, layout, false);
}

OrMisfit<Table> read_words(std::string_view text, const Layout& layout) {
    return read_unquoted(text, layout, true);
}

}  // namespace brokersim::reports::lists
