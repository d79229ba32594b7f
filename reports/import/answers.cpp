// A word such as "ok" means the same everywhere. The meaning of true, 1, 200 or an empty cell
// depends on the column's name and its other cells. For an unknown word the offsets decide, or
// `check` asks the user.
#include "reports/import/answers.h"

#include "files/alike.h"
#include "reports/history/history.h"
#include "reports/import/cells.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <unordered_map>

namespace brokersim::reports::lists {
namespace {

/// The cell without the characters that are syntax in the value of --sent-columns.
std::string as_option_word(std::string_view cell) {
    std::string word{unquoted(cell)};
    std::erase_if(word, [](char c) { return c == ',' || c == '=' || c == '\''; });
    return word;
}

/// The numeric conventions that an answer column may follow (error codes, booleans, HTTP status,
/// offsets), each as a predicate that is true for a success.
std::vector<bool (*)(std::int64_t)> numberings_of(const Column& column, const std::string& name,
                                                  bool names_errors, bool names_success) {
    auto* const error_codes = +[](std::int64_t number) { return number == 0; };
    auto* const booleans = +[](std::int64_t number) { return number == 1; };
    auto* const librdkafka_status = +[](std::int64_t number) { return number == 2; };
    auto* const http_status = +[](std::int64_t number) { return number / 100 == 2; };
    auto* const offsets = +[](std::int64_t /*number*/) { return true; };
    std::vector<std::int64_t> numbers;
    for (std::string_view const cell : column.cells) {
        if (auto const number = plain_number(cell); number >= 0) {
            numbers.push_back(*number);
        }
    }
    std::ranges::sort(numbers);
    std::size_t const count = numbers.size();
    numbers.erase(std::ranges::unique(numbers).begin(), numbers.end());
    bool const all_differ = numbers.size() == count && count > 2;
    constexpr std::size_t error_codes_max = 10;
    if (contains_any(name, "timeout") && !numbers.empty() && numbers.back() > 1) {
        // In a column named "timeout", numbers above 1 may be durations.
        return {error_codes, offsets};
    }
    if (names_errors || numbers.empty() || (numbers.back() == 0 && !names_success)) {
        return {error_codes};
    }
    if (numbers.back() <= 1) {
        return {booleans, names_success ? booleans : error_codes};
    }
    if (std::ranges::any_of(numbers, http_status) && numbers.back() < 600 &&
        std::ranges::all_of(numbers, [](auto number) { return number == 0 || number >= 100; })) {
        return {http_status,
                all_differ && !contains_any(name, "status code") ? offsets : http_status};
    }
    if (names_success || numbers.size() >= error_codes_max) {
        return {offsets};
    }
    return {error_codes, all_differ ? offsets : error_codes,
            numbers.back() == 2 ? librdkafka_status : error_codes};
}

/// Classifies every distinct cell of one answer column.
class AnswerColumn {
public:
    AnswerColumn(const Column& column, const std::vector<std::string>& success_words)
        : column_{column}, name_{folded(column.name)} {
        names_errors_ = contains_any(name_,
                                     "err fail exception timeout timed reject refus nack unack "
                                     "unconfirm undeliver lost drop abort fehler echec") ||
                        name_.starts_with("not");
        names_success_ = !names_errors_ && !contains_any(name_, "status code") &&
                         contains_any(name_, "ack ok success deliver");
        numberings_ = numberings_of(column, name_, names_errors_, names_success_);
        for (const std::string& word : success_words) {
            success_words_.insert(folded(as_option_word(word)));
        }
        std::unordered_map<std::string_view, Word> words;
        for (std::string_view const cell : column.cells) {
            if (auto const [entry, is_new] = words.try_emplace(cell); is_new) {
                entry->second = word_of(cell);
                has_strong_words_ = has_strong_words_ || entry->second == Word::stored;
            }
        }
        bool has_success = false;
        for (auto const& [cell, word] : words) {
            if (word == Word::none || word == Word::nothing) {
                empty_cells_.insert(cell);
            } else {
                answers_[cell] = apply_success_words(cell, answer_of_word(cell, word));
                has_success = has_success || answers_[cell] == Answer::stored;
            }
        }
        for (std::string_view const cell : empty_cells_) {
            answers_[cell] = apply_success_words(cell, answer_of_empty(words[cell], has_success));
        }
    }

    [[nodiscard]] Answer answer(std::size_t row) const { return answers_.at(column_.cells[row]); }
    [[nodiscard]] bool is_empty(std::size_t row) const {
        return empty_cells_.contains(column_.cells[row]);
    }
    /// Whether every row has the same answer and it proves nothing, such as "sent" in each line of
    /// a log. A clear word such as "ok" in a named column does count as an answer.
    [[nodiscard]] bool says_nothing() const {
        return answers_.size() == 1 && answer(0) != Answer::aborted &&
               !(has_strong_words_ && !name_.empty());
    }

private:
    /// Applies the success words of --sent-columns. If there are any, all other unknown answers are
    /// failures.
    [[nodiscard]] Answer apply_success_words(std::string_view cell, Answer answer) const {
        return success_words_.empty()                                  ? answer
               : success_words_.contains(folded(as_option_word(cell))) ? Answer::stored
               : answer == Answer::unknown                             ? Answer::failed
                                                                       : answer;
    }

    [[nodiscard]] Answer answer_of_empty(Word word, bool has_success) const {
        return names_errors_ || (name_.empty() && !has_success) ? Answer::stored
               : !has_success                                   ? Answer::unknown
               : word == Word::none                             ? Answer::open
                                                                : Answer::failed;
    }

    [[nodiscard]] Answer answer_of_boolean(bool is_true) const {
        if (contains_any(name_, "abort commit") && is_true == names_errors_) {
            return Answer::aborted;
        }
        bool const is_about_success =
            name_.empty() || names_success_ || role_of_name(column_.name) == Role::answer ||
            contains_any(name_, "stored written commit confirm persist status result sent erfolg");
        return !names_errors_ && !is_about_success ? Answer::unknown
               : is_true != names_errors_          ? Answer::stored
                                                   : Answer::failed;
    }

    [[nodiscard]] Answer answer_of_word(std::string_view cell, Word word) const {
        if (auto const number = plain_number(unquoted(cell)); number >= 0) {
            auto const successes = std::ranges::count_if(
                numberings_, [&](auto* is_success) { return is_success(*number); });
            return successes == 0                         ? Answer::failed
                   : successes == std::ssize(numberings_) ? Answer::stored
                                                          : Answer::unknown;
        }
        bool const is_time_of_ack = names_success_ && cell.find(':') != cell.npos &&
                                    cell.find_first_not_of("0123456789-/:.,+ TZ") == cell.npos;
        if (word == Word::stored || is_time_of_ack || (word == Word::sent && !has_strong_words_)) {
            return Answer::stored;
        }
        return word == Word::yes || word == Word::no ? answer_of_boolean(word == Word::yes)
               : word == Word::failed                ? Answer::failed
               : word == Word::aborted               ? Answer::aborted
                                                     : Answer::unknown;
    }

    const Column& column_;
    std::string name_;  // normalised by folded()
    std::set<std::string> success_words_;
    std::vector<bool (*)(std::int64_t)> numberings_;
    std::unordered_map<std::string_view, Answer> answers_;  // by cell
    std::set<std::string_view> empty_cells_;
    bool names_errors_ = false;
    bool names_success_ = false;
    bool has_strong_words_ = false;
};

/// Keyed by column index.
using AnswerColumns = std::map<std::size_t, AnswerColumn>;

/// Combines the answer columns of a row into one answer, and returns the column that decided.
/// Non-empty cells override empty ones; cells that disagree give Answer::unknown.
std::pair<Answer, std::size_t> combined(const AnswerColumns& columns, std::size_t row) {
    std::optional<std::pair<Answer, std::size_t>> found;
    for (const auto& [index, column] : columns) {
        Answer const answer = column.answer(row);
        if (answer == Answer::aborted) {
            return {answer, index};
        }
        if (!column.is_empty(row) && (!found || found->first != Answer::unknown)) {
            found = {!found || found->first == answer ? answer : Answer::unknown, index};
        }
    }
    return found.value_or(std::pair{columns.begin()->second.answer(row), columns.begin()->first});
}

std::string question_about(const Table& table, Reading reading, std::size_t column,
                           std::size_t row) {
    std::string_view const cell = table.columns[column].cells[row];
    reading.ignore(Role::answer);
    reading.columns[column].role = Role::answer;
    reading.success_words = {as_option_word(cell)};
    return fmt::format(
        "{} in column {} of the first list, line {}: did the broker store this message? If so, add "
        "{}. If not, name an answer that means it, such as answer=ok. answer=WORD=WORD names "
        "several, and - a column without answers",
        cited(cell),
        table.columns[column].name.empty() ? std::to_string(column + 1)
                                           : cited(table.columns[column].name),
        table.lines[row], reading.options(Side::sent));
}

}  // namespace

Answers read_answers(const Table& table, const Reading& reading,
                     std::span<const std::int64_t> offsets) {
    AnswerColumns columns;
    for (std::size_t i = 0; i < reading.columns.size(); ++i) {
        if (reading.columns[i].role == Role::answer) {
            columns.try_emplace(i, table.columns[i], reading.success_words);
        }
    }
    auto const says_nothing = [](const auto& entry) { return entry.second.says_nothing(); };
    if (!std::ranges::all_of(columns, says_nothing)) {
        std::erase_if(columns, says_nothing);
    }
    Answers answers;
    // (row, cell) of each unrecognised answer.
    std::vector<std::pair<std::size_t, std::string_view>> unknown;
    std::set<std::string_view> successes;  // unknown answers that occur beside an offset above 0
    for (std::size_t row = 0; row < table.lines.size(); ++row) {
        std::int64_t const offset = offsets.empty() ? 0 : offsets[row];
        auto [answer, column] =
            !columns.empty()
                ? combined(columns, row)
                : std::pair{offset == absent ? Answer::failed : Answer::stored, std::size_t{0}};
        if (answer == Answer::unknown) {
            unknown.emplace_back(row, table.columns[column].cells[row]);
            bool const is_first_success =
                offset > 0 && successes.insert(unknown.back().second).second;
            if (answers.question.empty() || (is_first_success && successes.size() == 1)) {
                answers.question = question_about(table, reading, column, row);
            }
        }
        // A "failed" beside a valid offset may be a status field of the payload rather than the
        // broker's answer, so the outcome of that send counts as unknown.
        bool const contradicts =
            answer == Answer::failed && offset > 0 && reading.origin == Reading::Origin::names;
        answers.by_row.push_back(contradicts ? Answer::open : answer);
    }
    if (offsets.empty()) {
        // If all rows have the same unknown word, no message counts as acknowledged; the report
        // says so.
        if (unknown.size() == table.lines.size() && std::ranges::all_of(columns, says_nothing)) {
            std::ranges::fill(answers.by_row, Answer::failed);
        }
        return answers;
    }
    bool const knows_success = std::ranges::count(answers.by_row, Answer::stored) > 0;
    answers.is_by_offsets = successes.size() + (knows_success ? 1 : 0) > 1;
    for (auto const& [row, cell] : unknown) {
        // An offset alone does not prove the outcome: a deduplicated send may succeed without one,
        // and Go clients report offset 0 for a failure.
        bool const has_offset = offsets[row] != absent;
        bool const is_success =
            successes.contains(cell) || (has_offset && successes.empty() && !knows_success);
        answers.by_row[row] = is_success != has_offset ? Answer::open
                              : is_success             ? Answer::stored
                                                       : Answer::failed;
    }
    return answers;
}

}  // namespace brokersim::reports::lists
