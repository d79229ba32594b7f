// Computes statistics for each column once. Without a heading, numeric columns are taken for
// partition and offset, in that order, and columns of known words for answers.
#include "reports/import/columns.h"

#include "files/alike.h"
#include "files/escape.h"
#include "reports/import/cells.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace brokersim::reports::lists {
namespace {

constexpr std::array<std::string_view, 6> role_names{"-",         "value",  "topic",
                                                     "partition", "offset", "answer"};

std::vector<std::string_view> parts_of(std::string_view text, std::string_view separator) {
    std::vector<std::string_view> parts;
    split_line(text, separator, columns_max, parts);
    return parts;
}

/// Statistics of the cells of one column.
struct Profile {
    static constexpr std::size_t texts_max = 32;

    explicit Profile(const Column& column) : rows{column.cells.size()} {
        for (std::size_t row = 0; row < rows; ++row) {
            std::string_view const cell = column.cells[row];
            if (auto const number = plain_number(cell)) {
                ++numbers;
                low = *number < 0 ? low : std::min(low, *number);
                high = std::max(high, *number);
                has_negative = has_negative || *number < 0;
                rises_by_one = rises_by_one && !has_negative &&
                               *number - low == static_cast<std::int64_t>(row);
            } else if (texts.size() < texts_max && std::ranges::count(texts, cell) == 0) {
                texts.push_back(cell);
                words.push_back(cell.find_first_of("{[") == 0 ? Word::unknown : word_of(cell));
                first_text = first_text || is_placeholder(cell) ? first_text : row;
            }
        }
        low = std::min(low, high);
    }

    [[nodiscard]] bool has(Word word) const { return std::ranges::count(words, word) > 0; }
    [[nodiscard]] bool is_numeric() const { return numbers > 0 && !first_text; }
    [[nodiscard]] std::size_t range() const { return static_cast<std::size_t>(high - low) + 1; }
    [[nodiscard]] bool repeats() const {
        return (is_numeric() ? range() : texts.size()) <= rows / 2 && texts.size() < texts_max;
    }
    /// Whether the column holds timestamps. Epoch milliseconds are recognised by their magnitude;
    /// finer units must also be too sparse to be offsets.
    [[nodiscard]] bool has_times() const {
        constexpr std::int64_t milliseconds = 100'000'000'000;
        return is_numeric()
                   ? high >= milliseconds && (high < 1000 * milliseconds || range() > 2 * rows)
                   : std::ranges::all_of(texts, [](std::string_view text) {
                         return has_digit(text.substr(0, 1)) && text.size() > 7 &&
                                text.find_first_not_of("0123456789-/:.,+ TZ") == text.npos;
                     });
    }
    [[nodiscard]] bool may_have_topics() const {
        return numbers == 0 && !has_times() && texts.size() < texts_max &&
               (repeats() || std::ranges::none_of(texts, has_digit));
    }
    /// An upper bound on the number of distinct cells, capped at texts_max.
    [[nodiscard]] std::size_t variety() const {
        return std::min(texts.size() + std::min(numbers, range()), texts_max);
    }
    [[nodiscard]] bool has_answers() const {
        return has(Word::stored) || has(Word::sent) || has(Word::failed) || has(Word::aborted) ||
               ((has(Word::yes) || has(Word::no)) && !has(Word::unknown));
    }

    std::size_t rows;
    std::size_t numbers = 0;
    std::int64_t low = INT64_MAX;
    std::int64_t high = 0;
    bool has_negative = false;
    bool rises_by_one = true;
    std::vector<std::string_view> texts;  // the first distinct non-numeric cells
    std::vector<Word> words;              // word_of() each of `texts`
    /// The first row whose cell cannot be a partition or an offset.
    std::optional<std::size_t> first_text;
};

class RoleFinder {
public:
    RoleFinder(const Table& table, Side side) : table_{table}, side_{side} {
        for (const Column& column : table.columns) {
            profiles_.emplace_back(column);
            named_.push_back(role_of_name(column.name));
        }
    }

    OrMisfit<std::vector<Reading>> readings(const Format& format) const {
        std::vector<Reading> found;
        Misfit why{0, "no column holds messages"};
        for (std::size_t value = 0; value < named_.size(); ++value) {
            if (format.may_hold_messages(value) && may_hold_messages(value)) {
                (void)reading(format, value)
                    .map([&](Reading one) { found.push_back(std::move(one)); })
                    .map_error([&](Misfit one) { why = std::move(one); });
            }
        }
        return found.empty() ? tl::unexpected{why} : OrMisfit<std::vector<Reading>>{found};
    }

private:
    [[nodiscard]] bool names(Role role) const { return std::ranges::count(named_, role) > 0; }
    [[nodiscard]] bool has_known_names() const {
        return std::ranges::any_of(named_, &std::optional<Role>::has_value);
    }

    /// Whether this column, such as a key or an id, distinguishes messages that the column named
    /// "value" does not.
    [[nodiscard]] bool may_be_id(std::size_t column) const {
        const Profile& id = profiles_[column];
        const Profile& value = profiles_[static_cast<std::size_t>(
            std::ranges::find(named_, Role::value) - named_.begin())];
        return named_[column].value_or(Role::other) == Role::other && id.numbers == 0 &&
               !id.has_times() && value.variety() < std::min(value.rows, Profile::texts_max) &&
               id.variety() >= value.variety() + (side_ == Side::sent ? 1 : 0);
    }

    /// Whether this column may hold the payloads. A numeric column may only if it is the last one
    /// of the received list, or if no other column qualifies and it is not between two numeric
    /// columns.
    [[nodiscard]] bool may_hold_messages(std::size_t column) const {
        if (names(Role::value)) {
            return named_[column] == Role::value || may_be_id(column);
        }
        if (has_known_names() || !profiles_[column].is_numeric() ||
            (side_ == Side::received && column + 1 == named_.size())) {
            return !named_[column];
        }
        auto const is_position = [](const Profile& one) {
            return one.is_numeric() && !one.has_times();
        };
        auto const at = profiles_.begin() + static_cast<std::ptrdiff_t>(column);
        // If other numeric columns can be the partition and offset, a text column may be a topic or
        // a key, so it does not rule out a numeric payload.
        bool const has_positions = std::ranges::count_if(profiles_, is_position) > 2;
        return std::ranges::all_of(
                   profiles_,
                   [&](const Profile& one) {
                       return one.is_numeric() || one.has_times() ||
                              (one.has_answers() && (one.repeats() || one.texts.size() < 4)) ||
                              (has_positions && (one.repeats() || at + 1 == profiles_.end()));
                   }) &&
               (std::none_of(profiles_.begin(), at, is_position) ||
                std::none_of(at + 1, profiles_.end(), is_position));
    }

    [[nodiscard]] bool holds_answers(std::size_t column) const {
        const Profile& profile = profiles_[column];
        // A consumer gets no answers: look for them only to detect swapped lists, or a column that
        // both lists have.
        if (side_ == Side::received) {
            return profile.has_answers() && (named_[column] || !profile.has(Word::unknown));
        }
        return named_[column] || profile.has(Word::aborted) ||
               (!names(Role::answer) && profile.has_answers());
    }

    OrMisfit<Reading> reading(const Format& format, std::size_t value) const {
        Reading found{
            format, {}, has_known_names() ? Reading::Origin::names : Reading::Origin::cells};
        std::vector<std::size_t> numeric;
        for (std::size_t i = 0; i < named_.size(); ++i) {
            const Profile& profile = profiles_[i];
            Role role = named_[i] == Role::value ? Role::other : named_[i].value_or(Role::other);
            if (i == value) {
                role = Role::value;
            } else if (!has_known_names() && profile.first_text &&
                       2 * profile.numbers > profile.rows) {
                return misfit(table_.lines[*profile.first_text],
                              fmt::format("{} stands in a column of numbers",
                                          cited(table_.columns[i].cells[*profile.first_text])));
            } else if (!has_known_names() && profile.is_numeric()) {
                numeric.insert(numeric.end(), profile.has_times() ? 0 : 1, i);
            } else if (named_[i].value_or(Role::answer) == Role::answer) {
                role = holds_answers(i) ? Role::answer : Role::other;
            }
            found.columns.push_back({role, table_.columns[i].name});
        }
        find_positions(numeric, found);
        for (std::size_t i = 0; i < named_.size(); ++i) {
            found.skips_text = found.skips_text || (found.columns[i].role == Role::other &&
                                                    !named_[i] && !profiles_[i].has_times());
        }
        find_possible_answers(found);
        return found;
    }

    void find_positions(std::vector<std::size_t> numeric, Reading& found) const {
        // Skip the row numbers that pandas and nl add. In the received list, a first column that
        // counts from 0 may be the offsets instead.
        if (!numeric.empty() && numeric.front() == 0 && profiles_[0].rises_by_one &&
            profiles_[0].low <= 1 && numeric.size() != 2 &&
            (numeric.size() > 2 || side_ == Side::sent || profiles_[0].low == 1)) {
            numeric.erase(numeric.begin());
        }
        if (numeric.size() == 1) {
            const Profile& lone = profiles_[numeric[0]];
            bool const has_statuses = lone.low / 100 == 2 && lone.high < 600 && lone.high >= 400;
            bool const may_answer = side_ == Side::sent && !found.has(Role::answer);
            bool const is_answer =
                may_answer && (has_statuses || (lone.high <= 1 && lone.has(Word::failed)));
            bool const has_gaps = may_answer && (lone.has_negative || !lone.texts.empty());
            found.columns[numeric[0]].role = is_answer                     ? Role::answer
                                             : lone.repeats() && !has_gaps ? Role::partition
                                                                           : Role::offset;
            found.skips_text = !is_answer;
        } else if (numeric.size() > 1) {
            // Take the numeric column with the smallest range for the partitions: keys and sizes
            // vary at least as much.
            auto const first = std::min_element(
                numeric.begin(), numeric.end() - 1,
                [&](auto a, auto b) { return profiles_[a].range() < profiles_[b].range(); });
            std::size_t partition = first[0];
            std::size_t offset = first[1];
            if (profiles_[partition].range() >
                (offset == partition + 1 ? 4 : 1) * profiles_[offset].range()) {
                std::swap(partition, offset);
            }
            found.columns[partition].role = Role::partition;
            found.columns[offset].role = Role::offset;
            Role const before = partition > 0 ? found.columns[partition - 1].role : Role::value;
            if ((before == Role::other || (before == Role::answer && side_ == Side::received)) &&
                profiles_[partition - 1].may_have_topics()) {
                found.columns[partition - 1].role = Role::topic;
            }
        }
    }

    void find_possible_answers(Reading& found) const {
        for (std::size_t i = 0; i < named_.size(); ++i) {
            const Profile& profile = profiles_[i];
            std::size_t const kinds = profile.variety();
            bool const is_free =
                found.columns[i].role == Role::other || found.columns[i].role == Role::partition;
            if (!named_[i] && is_free && !found.has(Role::answer) && !found.has(Role::offset) &&
                kinds > 1 && profile.high <= 1 &&
                ((kinds <= 3 && kinds < profile.rows) || profile.has(Word::nothing))) {
                found.possible_answers = found.possible_answers.value_or(i);
            }
        }
    }

    const Table& table_;
    Side side_;
    std::vector<Profile> profiles_;           // by column
    std::vector<std::optional<Role>> named_;  // by column: the role that its name implies
};

OrMisfit<std::vector<Reading>> reading_by_option(const Table& table, const Format& format,
                                                 const ColumnsOption& option) {
    Reading reading{format, {}, Reading::Origin::option, option.success_words};
    for (const Column& column : table.columns) {
        bool const is_topic = role_of_name(column.name) == Role::topic;
        reading.columns.push_back({is_topic ? Role::topic : Role::other, column.name});
    }
    bool const is_by_name = !option.columns.front().name.empty();
    if (!is_by_name && table.columns.size() != option.columns.size()) {
        return misfit(0, fmt::format("it has {} columns, not {}", table.columns.size(),
                                     option.columns.size()));
    }
    auto column = reading.columns.begin();
    for (const ColumnRole& given : option.columns) {
        column =
            is_by_name ? std::ranges::find(reading.columns, given.name, &ColumnRole::name) : column;
        if (column == reading.columns.end()) {
            return misfit(0, fmt::format("no column is named {}", cited(given.name)));
        }
        column->role = given.role == Role::other ? column->role : given.role;
        ++column;
    }
    return std::vector{reading};
}

}  // namespace

tl::expected<ColumnsOption, std::string> parse_columns(std::string_view text) {
    ColumnsOption option;
    bool is_valid = true;
    for (std::string_view const item :
         text.empty() ? std::vector<std::string_view>{} : parts_of(text, ",")) {
        std::vector<std::string_view> const words = parts_of(item, "=");
        std::string_view const role = words[0].substr(0, words[0].find(':'));
        auto const known = std::ranges::find(role_names, role);
        option.columns.push_back(
            {static_cast<Role>(known - role_names.begin()),
             std::string{words[0].substr(std::min(role.size() + 1, words[0].size()))}});
        option.success_words.insert(option.success_words.end(), words.begin() + 1, words.end());
        is_valid = is_valid && known != role_names.end() &&
                   (words.size() == 1 || role == "answer") &&
                   option.columns.back().name.empty() == option.columns.front().name.empty();
    }
    if (!is_valid || (!text.empty() &&
                      std::ranges::count(option.columns, Role::value, &ColumnRole::role) != 1)) {
        return tl::unexpected{
            cited(text) +
            ": name each column value, topic, partition, offset, answer or -, and "
            "value exactly once; or write ROLE:NAME for all that matter"};
    }
    return option;
}

std::optional<std::size_t> Reading::column_of(Role role) const {
    auto const at = std::ranges::find(columns, role, &ColumnRole::role);
    return at == columns.end() ? std::nullopt
                               : std::optional{static_cast<std::size_t>(at - columns.begin())};
}

void Reading::ignore(Role role) {
    for (ColumnRole& column : columns) {
        column.role = column.role == role ? Role::other : column.role;
    }
}

std::string Reading::in_words() const {
    std::vector<std::string> names;
    for (const ColumnRole& column : columns) {
        std::string& role = names.emplace_back(role_names[static_cast<std::size_t>(column.role)]);
        if (column.role != Role::other && !column.name.empty() && column.name != role) {
            role += ':' + visible_excerpt(column.name);
        }
    }
    return fmt::format("{} (format {})", fmt::join(names, ", "), shell_quoted(format.name()));
}

std::string Reading::options(Side side) const {
    bool const is_by_name =
        format.has_fields() && std::ranges::all_of(columns, [](const auto& column) {
            return column.role == Role::other || words_in(column.name).size() > 0;
        });
    std::vector<std::string> items;
    for (const ColumnRole& column : columns) {
        if (!is_by_name || column.role != Role::other) {
            items.emplace_back(role_names[static_cast<std::size_t>(column.role)]);
            items.back() += is_by_name ? ':' + column.name : "";
        }
        for (std::size_t i = 0; column.role == Role::answer && i < success_words.size(); ++i) {
            items.back() += '=' + success_words[i];
        }
    }
    return fmt::format("--{0}-format={1} --{0}-columns={2}",
                       side == Side::sent ? "sent" : "received", shell_quoted(format.name()),
                       shell_quoted(fmt::format("{}", fmt::join(items, ","))));
}

OrMisfit<std::vector<Reading>> readings_of(const Table& table, const Format& format,
                                           const ColumnsOption& option, Side side) {
    if (table.columns.empty()) {  // an empty list fits every format
        return std::vector<Reading>{{format, {}}};
    }
    return option.columns.empty() ? RoleFinder{table, side}.readings(format)
                                  : reading_by_option(table, format, option);
}

}  // namespace brokersim::reports::lists
