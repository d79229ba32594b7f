// Stores cells by column, and skips the status lines that tools print between their records.
#include "reports/import/table.h"

#include "files/escape.h"

#include <algorithm>
#include <numeric>

namespace brokersim::reports::lists {
Pattern::Pattern(std::string_view regex)
    : RE2{regex, [] {
              Options bytes{Latin1};
              bytes.set_log_errors(false);
              return bytes;
          }()} {}

std::unexpected<Misfit> misfit(std::uint32_t line, std::string text) {
    return std::unexpected{Misfit{line, std::move(text)}};
}

std::string_view trimmed(std::string_view text) {
    text.remove_prefix(std::min(text.find_first_not_of(" \t\n"), text.size()));
    return text.substr(0, text.find_last_not_of(" \t\n") + 1);
}

bool is_digits(std::string_view text) {
    return !text.empty() && std::ranges::all_of(text, [](char c) { return c >= '0' && c <= '9'; });
}

std::string cited(std::string_view text) {
    return '"' + visible_excerpt(text) + '"';
}

Row split_line(std::string_view line, std::string_view separator, std::size_t most) {
    Row cells;
    for (std::size_t end = 0; end != line.npos;) {
        line = line.substr(cells.empty() ? 0 : end + separator.size());
        line = separator == " " ? trimmed(line) : line;
        end = cells.size() + 1 == most ? line.npos : line.find(separator);
        cells.push_back(line.substr(0, end));
    }
    return cells;
}

bool Lines::next_raw() {
    if (rest_.empty()) {
        return false;
    }
    line_ = rest_.substr(0, rest_.find('\n'));
    rest_.remove_prefix(std::min(line_.size() + 1, rest_.size()));
    ++number_;
    return true;
}

bool Lines::next() {
    static const Pattern status{
        R"(%\d\|\d{10}.*|% (Reached end of topic|Auto-selecting) .*|"?sep=."?|```\w*|Processed a )"
        R"(total of \d+ messages|org\.apache\.kafka\.common\.errors\.TimeoutException|)"
        R"(\[.*\] ERROR Error processing message, terminating.*)"};
    while (next_raw()) {
        if (!trimmed(line_).empty() &&
            !(line_.substr(0, 1).find_first_of("%\"s`Po[") == 0 && status.is(line_))) {
            return true;
        }
    }
    return false;
}

void Lines::skip_through(const char* place) {
    while (rest_.data() <= place && next_raw()) {
    }
}

void Table::add_row(std::uint32_t line) {
    lines.push_back(line);
    for (Column& column : columns) {
        column.cells.emplace_back();
    }
}

bool Table::set(std::size_t column, std::string_view cell) {
    if (column >= columns_max) {
        return false;
    }
    while (columns.size() <= column) {
        columns.emplace_back().cells.resize(lines.size());
    }
    std::string_view& place = columns[column].cells.back();
    bool const was_missing = place.data() == nullptr;
    place = cell.empty() ? "" : trimmed(cell);
    return was_missing;
}

bool Table::set(std::string_view name, std::string_view cell) {
    // An unnamed cell goes to the next unnamed column that is still free in this row.
    auto const known = std::ranges::find_if(columns, [&](const Column& column) {
        return column.name == name && (!name.empty() || column.cells.back().data() == nullptr);
    });
    auto const column = static_cast<std::size_t>(known - columns.begin());
    if (known == columns.end() && column < columns_max) {
        columns.push_back({std::string{name}, Row(lines.size())});
        has_names = has_names || !name.empty();
    }
    return set(column, cell);
}

void Table::erase_rows(const std::function<bool(std::size_t row)>& is_erased) {
    std::vector<std::size_t> kept(lines.size());
    std::iota(kept.begin(), kept.end(), 0);
    std::erase_if(kept, is_erased);
    auto const thin = [&](auto& cells) {
        std::ranges::transform(kept, cells.begin(), [&](std::size_t row) { return cells[row]; });
        cells.resize(kept.size());
    };
    thin(lines);
    std::ranges::for_each(columns, thin, &Column::cells);
}

std::string_view Table::keep(std::string_view text) {
    auto* const copy = static_cast<char*>(memory_->allocate(text.size() + 1, 1));
    return {copy, std::ranges::copy(text, copy).out};
}

}  // namespace brokersim::reports::lists
