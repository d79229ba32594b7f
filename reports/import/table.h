// The table that a format's reader produces from a list, and an iterator over the list's lines.
#pragma once

#include <cstdint>
#include <expected>
#include <functional>
#include <memory>
#include <memory_resource>
#include <re2/re2.h>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim::reports::lists {

inline constexpr std::size_t list_lines_max = 50'000'000;
inline constexpr std::size_t columns_max = 256;

/// Why a list does not fit a format.
struct Misfit {
    std::uint32_t line = 0;  // from 1; 0: the list as a whole
    std::string text;
};
template <class T>
using OrMisfit = std::expected<T, Misfit>;
[[nodiscard]] std::unexpected<Misfit> misfit(std::uint32_t line, std::string text);

[[nodiscard]] std::string_view trimmed(std::string_view text);
[[nodiscard]] bool is_digits(std::string_view text);
/// Quotes a text for an error message, shortened and safe to print on a terminal.
[[nodiscard]] std::string cited(std::string_view text);

using Row = std::vector<std::string_view>;
/// Splits a line into at most `most` cells; the last one gets the rest. If the separator is a
/// space, a run of spaces counts as one.
[[nodiscard]] Row split_line(std::string_view line, std::string_view separator,
                             std::size_t most = columns_max);

/// A regular expression over bytes, since payloads need not be text.
struct Pattern : RE2 {
    explicit Pattern(std::string_view regex);
    [[nodiscard]] bool is(std::string_view text) const { return FullMatch(text, *this); }
    [[nodiscard]] bool is_in(std::string_view text) const { return PartialMatch(text, *this); }
};

/// Iterates over the lines of a list.
class Lines {
public:
    explicit Lines(std::string_view text) : rest_{text} {}

    /// Moves to the next line that may hold a record: skips blank lines, the status lines of kcat
    /// and of the console consumer, Excel's `sep=`, and Markdown's fences.
    bool next();
    /// Moves to the next line, without skipping any.
    bool next_raw();
    /// Advances until the current line is the one that contains `place`.
    void skip_through(const char* place);

    [[nodiscard]] std::string_view text() const { return line_; }
    /// The current line and all text after it.
    [[nodiscard]] std::string_view rest() const { return {line_.begin(), rest_.end()}; }
    [[nodiscard]] std::uint32_t number() const { return number_; }

private:
    std::string_view rest_;
    std::string_view line_;
    std::uint32_t number_ = 0;
};

struct Column {
    std::string name;                     // empty if the column has no name
    std::vector<std::string_view> cells;  // by row; data() is null for a missing cell
};

/// Cells are views into the list, or into the table's own memory if the reader decoded them.
class Table {
public:
    std::vector<Column> columns;
    std::vector<std::uint32_t> lines;  // the line number of each row
    bool has_names = false;
    /// A producer ended before it had logged all its sends, or a log ends inside a transaction.
    bool is_unfinished = false;
    std::string remark;  // about lines that were left out

    void add_row(std::uint32_t line);
    /// Sets a cell of the last row. Returns false beyond columns_max, or if it was already set.
    bool set(std::size_t column, std::string_view cell);
    bool set(std::string_view name, std::string_view cell);
    void erase_rows(const std::function<bool(std::size_t row)>& is_erased);
    /// Returns a copy of `text` that lives as long as the table.
    std::string_view keep(std::string_view text);

private:
    std::unique_ptr<std::pmr::monotonic_buffer_resource> memory_ =
        std::make_unique<std::pmr::monotonic_buffer_resource>();
};

}  // namespace brokersim::reports::lists
