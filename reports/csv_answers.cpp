// Compares the answers with each other before it reads one.
#include "reports/csv_answers.h"

#include "files/alike.h"

#include <fmt/format.h>

#include <algorithm>
#include <initializer_list>
#include <optional>
#include <set>
#include <string_view>

namespace brokersim::reports {

namespace {

bool names(const std::string& heading, std::initializer_list<std::string_view> words) {
    return std::any_of(words.begin(), words.end(),
                       [&](std::string_view word) { return heading.find(word) != heading.npos; });
}

bool is_http_status(std::int64_t number) {
    return number >= 100 && number < 600;
}

/// The answers of one column without the empty ones.
std::vector<std::string> filled_cells(const CsvSheet& sheet, std::size_t column) {
    std::vector<std::string> cells;
    for (std::size_t i = sheet.has_heading ? 1U : 0U; i < sheet.table.rows.size(); ++i) {
        const std::string& cell = sheet.table.rows[i][column];
        if (!is_missing(cell)) {
            cells.push_back(cell);
        }
    }
    return cells;
}

std::string heading_of(const CsvSheet& sheet, std::size_t column) {
    return sheet.has_heading ? sheet.table.rows[0][column] : std::string{};
}

/// Whether a heading names a column of errors.
bool is_about_errors(const std::string& heading) {
    return names(heading, {"err", "fail", "exception", "timeout", "timed out", "reject", "refus",
                           "nack", "unack", "unconfirm", "undeliver", "not ", "lost", "drop",
                           "abort", "fehler", "echec", "problem"});
}

/// An answer without the marks that --sent-columns and a shell read as something else.
std::string as_option(std::string_view cell) {
    std::string word{cell};
    std::erase_if(word,
                  [](char c) { return std::string_view{",='"}.find(c) != std::string::npos; });
    return word;
}

std::string word_of(std::string_view cell) {
    return folded(as_option(unquoted(cell)));
}

}  // namespace

CsvAnswerColumn::CsvAnswerColumn(const CsvSheet& sheet, std::size_t column) : column_{column} {
    for (const std::string& word : sheet.success_words) {
        success_words_.push_back(word_of(word));
    }
    auto const cells = filled_cells(sheet, column);
    std::string const heading = folded(heading_of(sheet, column));
    yes_ = yes_under(heading);
    read_numbers(cells, heading);
    std::set<std::string> distinct;
    bool has_success = false;
    for (const std::string& cell : cells) {
        distinct.insert(folded(cell));
        has_strong_words_ = has_strong_words_ || csv_word(cell) == CsvWord::stored;
        has_success = has_success || outcome(cell) == CsvOutcome::stored;
    }
    has_one_answer_ = distinct.size() == 1 && cells.size() + 1 >= sheet.table.rows.size();
    if (is_about_errors(heading) || (heading.empty() && !has_success)) {
        nothing_ = none_ = CsvOutcome::stored;
    } else if (!has_success) {
        nothing_ = none_ = CsvOutcome::unknown;
    }
}

CsvAnswerColumn::Yes CsvAnswerColumn::yes_under(const std::string& heading) {
    if (is_about_errors(heading)) {
        return Yes::failed;
    }
    bool const is_about_success =
        heading.empty() ||
        names(heading,
              {"ack",     "ok",      "success", "deliver", "stored",  "written",   "commit",
               "confirm", "persist", "status",  "answer",  "result",  "outcome",   "response",
               "reply",   "sent",    "state",   "antwort", "reponse", "respuesta", "erfolg"});
    return is_about_success ? Yes::stored : Yes::unknown;
}

void CsvAnswerColumn::read_numbers(const std::vector<std::string>& cells,
                                   const std::string& heading) {
    constexpr std::size_t more_than_errors = 10;
    std::set<std::int64_t> numbers;
    std::size_t count = 0;
    for (const std::string& cell : cells) {
        if (auto const number = csv_number(cell)) {
            numbers.insert(*number);
            ++count;
        }
    }
    bool const all_differ = numbers.size() == count && count > 2;
    bool const are_statuses = std::any_of(numbers.begin(), numbers.end(),
                                          [](auto number) { return number / 100 == 2; }) &&
                              std::all_of(numbers.begin(), numbers.end(), [](auto number) {
                                  return number == 0 || is_http_status(number);
                              });
    bool const names_status = names(heading, {"status", "code", "http"});
    names_success_ = !heading.empty() && !names_status && !is_about_errors(heading) &&
                     names(heading, {"ack", "ok", "success", "deliver"});
    bool const are_truths = !numbers.empty() && *numbers.rbegin() <= 1;
    if (is_about_errors(heading)) {
        numbers_ = {Numbers::errors};
    } else if (are_truths) {
        numbers_ = {names_success_ ? Numbers::truths : Numbers::errors};
        if (!names_success_ && numbers.contains(1)) {
            numbers_.push_back(Numbers::truths);
        }
    } else if (are_statuses) {
        numbers_ = {Numbers::http};
        if (all_differ && !names_status) {
            numbers_.push_back(Numbers::offsets);
        }
    } else if (names_success_ || numbers.size() >= more_than_errors) {
        numbers_ = {Numbers::offsets};
    } else {
        numbers_ = {Numbers::errors};
        if (all_differ) {
            numbers_.push_back(Numbers::offsets);
        }
        if (!numbers.empty() && *numbers.rbegin() == 2 && names(heading, {"status", "persist"})) {
            numbers_.push_back(Numbers::persistence);
        }
    }
}

bool CsvAnswerColumn::is_success(std::int64_t number, Numbers meaning) {
    switch (meaning) {
        case Numbers::errors:
            return number == 0;
        case Numbers::truths:
            return number == 1;
        case Numbers::persistence:
            return number == 2;
        case Numbers::http:
            return number / 100 == 2;
        case Numbers::offsets:
            return true;
    }
    return false;
}

CsvOutcome CsvAnswerColumn::outcome_of_number(std::int64_t number) const {
    auto const successes = std::count_if(numbers_.begin(), numbers_.end(), [&](Numbers meaning) {
        return is_success(number, meaning);
    });
    return successes == 0                                           ? CsvOutcome::failed
           : static_cast<std::size_t>(successes) == numbers_.size() ? CsvOutcome::stored
                                                                    : CsvOutcome::unknown;
}

CsvOutcome CsvAnswerColumn::outcome_of_word(CsvWord word) const {
    switch (word) {
        case CsvWord::stored:
            return CsvOutcome::stored;
        case CsvWord::weakly_stored:
            return has_strong_words_ ? CsvOutcome::unknown : CsvOutcome::stored;
        case CsvWord::failed:
            return CsvOutcome::failed;
        case CsvWord::yes:
        case CsvWord::no:
            return yes_ == Yes::unknown                              ? CsvOutcome::unknown
                   : (yes_ == Yes::stored) == (word == CsvWord::yes) ? CsvOutcome::stored
                                                                     : CsvOutcome::failed;
        case CsvWord::none:
            return none_;
        case CsvWord::nothing:
            return nothing_;
        case CsvWord::number:
        case CsvWord::unknown:
            break;
    }
    return CsvOutcome::unknown;
}

CsvOutcome CsvAnswerColumn::outcome(const std::string& cell) const {
    if (std::find(success_words_.begin(), success_words_.end(), word_of(cell)) !=
        success_words_.end()) {
        return CsvOutcome::stored;
    }
    // Such as the time of the acknowledgement.
    constexpr std::string_view time_letters = "0123456789-/:.,+ TZ";
    bool const is_time = cell.find(':') != cell.npos && cell.find_first_of("0123456789") == 0 &&
                         cell.find_first_not_of(time_letters) == cell.npos;
    if (is_time && names_success_) {
        return CsvOutcome::stored;
    }
    auto const number = csv_number(cell);
    CsvOutcome const outcome =
        number ? outcome_of_number(*number) : outcome_of_word(csv_word(cell));
    bool const is_told = outcome == CsvOutcome::unknown && !success_words_.empty();
    return is_told ? CsvOutcome::failed : outcome;
}

CsvAnswers::CsvAnswers(const CsvSheet& sheet) {
    for (std::size_t c = 0; c < sheet.roles.size(); ++c) {
        if (sheet.roles[c] == CsvField::answer) {
            columns_.emplace_back(sheet, c);
        }
    }
    // Such as the word "sent" in each line of a program's log.
    auto const says_nothing = [](const CsvAnswerColumn& column) { return column.has_one_answer(); };
    if (!std::all_of(columns_.begin(), columns_.end(), says_nothing)) {
        std::erase_if(columns_, says_nothing);
    }
}

CsvOutcome CsvAnswers::outcome(const std::vector<std::string>& row) const {
    std::optional<CsvOutcome> outcome;
    for (const CsvAnswerColumn& column : columns_) {
        CsvOutcome const next = column.outcome(row[column.column()]);
        // An empty cell says less than the answer beside it.
        bool const is_empty = columns_.size() > 1 && is_missing(row[column.column()]);
        if (!outcome) {
            outcome = is_empty ? outcome : next;
        } else if (!is_empty && *outcome != next) {
            outcome = CsvOutcome::unknown;
        }
    }
    return outcome            ? *outcome
           : columns_.empty() ? CsvOutcome::stored
                              : columns_.front().outcome(row[columns_.front().column()]);
}

std::string CsvAnswers::question(const CsvSheet& sheet, std::size_t row) const {
    const auto& cells = sheet.table.rows[row];
    auto const unknown = std::find_if(columns_.begin(), columns_.end(), [&](const auto& column) {
        return column.outcome(cells[column.column()]) == CsvOutcome::unknown;
    });
    if (unknown == columns_.end()) {
        return fmt::format(
            "the answers to \"{}\" contradict each other: name the column that counts, for example "
            "with --sent-columns value,-,answer",
            visible(cells[sheet.column_of(CsvField::value).value()]));
    }
    const std::string& cell = cells[unknown->column()];
    std::string const heading = heading_of(sheet, unknown->column());
    std::string option;
    for (std::size_t c = 0; c < sheet.roles.size(); ++c) {
        option += c == 0 ? "" : ",";
        option += c == unknown->column()               ? "answer=" + as_option(cell)
                  : sheet.roles[c] == CsvField::answer ? "-"
                                                       : csv_field_name(sheet.roles[c]);
    }
    return fmt::format(
        "\"{}\" in column {} of the first list: did the broker store this message? If so, add "
        "--sent-columns '{}'. If not, name an answer that means it, such as answer=ok. "
        "answer=WORD=WORD names several, and - a column without answers",
        visible(cell),
        heading.empty() ? std::to_string(unknown->column() + 1) : "\"" + heading + "\"", option);
}

}  // namespace brokersim::reports
