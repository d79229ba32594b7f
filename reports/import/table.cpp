// Stores cells by column, and skips the status lines that tools print between their records.
#include "reports/import/table.h"

#include "files/alike.h"

#include <algorithm>

namespace brokersim::reports::lists {
namespace {

bool is_status_line(std::string_view line) {
    bool const is_librdkafka_log =
        line.size() > 12 && line[0] == '%' && line[2] == '|' && is_digits(line.substr(3, 10));
    return is_librdkafka_log || line.starts_with("% Reached end of topic ") ||
           line.starts_with("% Auto-selecting ") ||
           line == "org.apache.kafka.common.errors.TimeoutException" ||
           (line.starts_with('[') &&
            line.find("] ERROR Error processing message, terminating") != line.npos) ||
           (line.starts_with("Processed a total of ") && line.ends_with(" messages"));
}

}  // namespace

tl::unexpected<Misfit> misfit(std::uint32_t line, std::string text) {
    return tl::unexpected{Misfit{line, std::move(text)}};
}

std::string_view trimmed(std::string_view text) {
    auto const is_blank = [](char c) { return c == ' ' || c == '\t' || c == '\n'; };
    const auto* const begin = std::find_if_not(text.begin(), text.end(), is_blank);
    const auto* const end =
        std::find_if_not(text.rbegin(), std::reverse_iterator{begin}, is_blank).base();
    return {begin, end};
}

bool has_digit(std::string_view text) {
    return std::ranges::any_of(text, [](char c) { return c >= '0' && c <= '9'; });
}

bool is_digits(std::string_view text) {
    return !text.empty() && std::ranges::all_of(text, [](char c) { return c >= '0' && c <= '9'; });
}

std::string cited(std::string_view text) {
    return '"' + visible_excerpt(text) + '"';
}

Lines::Lines(std::string_view text) : rest_{text} {
    if (text.starts_with("```") && trimmed(text).ends_with("\n```")) {
        rest_ = text.substr(0, text.rfind("```"));
        next_raw();
    }
    Lines ahead = *this;
    if (ahead.next_raw() && unquoted(ahead.line_).starts_with("sep=") &&
        unquoted(ahead.line_).size() == 5) {
        next_raw();
    }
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
    while (next_raw()) {
        if (!trimmed(line_).empty() && !is_status_line(line_)) {
            return true;
        }
    }
    return false;
}

void Lines::skip_through(const char* place) {
    while (rest_.data() <= place && next_raw()) {
    }
}

void Table::expect_lines_of(std::string_view text) {
    // Caps the reservation, as most lines may be blank.
    constexpr std::ptrdiff_t rows_max = 1 << 22;
    lines.reserve(static_cast<std::size_t>(std::min(std::ranges::count(text, '\n') + 1, rows_max)));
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
        columns.emplace_back().cells.reserve(lines.capacity());
        columns.back().cells.resize(lines.size());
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
    bool const is_new = known == columns.end();
    if (!set(column, cell)) {
        return false;
    }
    if (is_new) {
        columns[column].name = name;
        has_names = has_names || !name.empty();
    }
    return true;
}

void Table::erase_rows(const std::function<bool(std::size_t row)>& is_erased) {
    std::vector<bool> erased(lines.size());
    for (std::size_t row = 0; row < lines.size(); ++row) {
        erased[row] = is_erased(row);
    }
    auto const erase_from = [&](auto& cells) {
        std::erase_if(cells, [&](const auto& cell) {
            return erased[static_cast<std::size_t>(&cell - cells.data())];
        });
    };
    erase_from(lines);
    for (Column& column : columns) {
        erase_from(column.cells);
    }
}

std::string_view Table::keep(std::string_view text) {
    auto* const copy = static_cast<char*>(memory_->allocate(text.size() + 1, 1));
    return {copy, std::ranges::copy(text, copy).out};
}

}  // namespace brokersim::reports::lists
