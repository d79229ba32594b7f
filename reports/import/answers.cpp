// A word such as "ok" means the same everywhere. The meaning of true, 1, 200 or an empty cell
// depends on the column's name and its other cells.
#include "files/alike.h"
#include "reports/import/cells.h"
#include "reports/import/messages.h"

#include <algorithm>
#include <unordered_map>

namespace brokersim::reports::lists {
namespace {

/// What the name and the cells of an answer column say about its conventions.
struct Conventions {
    std::string name;  // normalised by folded()
    bool names_errors = false;
    bool names_success = false;
    bool has_success = false;
    std::size_t numbers = 0;  // distinct ones
    std::int64_t highest = 0;

    [[nodiscard]] Answer of_boolean(bool is_true) const {
        static const Pattern of_transactions{"abort|commit"};
        return is_true != names_errors       ? Answer::stored
               : of_transactions.is_in(name) ? Answer::aborted
                                             : Answer::failed;
    }

    /// A number is an error code, a boolean, an offset or a status of HTTP.
    [[nodiscard]] Answer of_number(std::int64_t number) const {
        constexpr std::size_t codes_max = 10;
        if (names_errors || (names_success && highest == 1)) {  // a "timeout" may be a duration
            return number > 1 && name.find("timeout") != name.npos ? Answer::unclear
                                                                   : of_boolean(number != 0);
        }
        return numbers >= codes_max || (highest < 600 && number / 100 == 2) ? Answer::stored
               : names_success || highest >= 600 || number < 400            ? Answer::unclear
                                                                            : Answer::failed;
    }

    [[nodiscard]] Answer of(std::string_view cell, Word word) const {
        if (word == Word::none || word == Word::nothing) {
            return names_errors                           ? Answer::stored
                   : has_success && word == Word::nothing ? Answer::failed
                                                          : Answer::unclear;
        }
        return word == Word::yes || word == Word::no ? of_boolean(word == Word::yes)
               : word == Word::number                ? of_number(formatted_number(cell).value_or(0))
               : word == Word::stored                ? Answer::stored
               : word == Word::failed                ? Answer::failed
               : word == Word::aborted               ? Answer::aborted
                                                     : Answer::unclear;
    }
};

/// The word and the answer of each distinct cell.
std::unordered_map<std::string_view, std::pair<Word, Answer>> meanings_of(
    const Column& column, const std::vector<std::string>& success_words) {
    static const Pattern errors{
        "^not|err|fail|exception|timeout|reject|refus|nack|lost|drop|abort|fehler|echec"};
    static const Pattern successes{"ack|ok|success|deliver"};
    std::string const name = folded(column.name);
    Conventions usual{name, errors.is_in(name), !errors.is_in(name) && successes.is_in(name)};
    std::unordered_map<std::string_view, std::pair<Word, Answer>> meanings;
    for (std::string_view const cell : column.cells) {
        if (auto const [entry, is_new] = meanings.try_emplace(cell); is_new) {
            Word const word = entry->second.first = word_of(cell);
            usual.has_success |= word == Word::stored || word == Word::yes || word == Word::number;
            usual.numbers += word == Word::number ? 1 : 0;
            usual.highest = std::max(usual.highest, plain_number(cell).value_or(0));
        }
    }
    for (auto& [cell, meaning] : meanings) {
        Answer const answer = usual.of(cell, meaning.first);
        meaning.second =
            success_words.empty() ? answer
            : std::ranges::count(success_words, folded(as_option_word(cell)), folded) > 0
                ? Answer::stored
            : answer == Answer::unclear ? Answer::failed
                                        : answer;
    }
    return meanings;
}

}  // namespace

std::string as_option_word(std::string_view cell) {
    std::string word{unquoted(cell)};
    std::erase_if(word, [](char c) { return c == ',' || c == '=' || c == '\''; });
    return word;
}

std::vector<Answer> read_answers(const Table& table, const Reading& reading,
                                 std::span<const std::int64_t> offsets) {
    std::vector<Answer> answers(table.lines.size(), Answer::stored);
    std::vector<bool> is_decided(answers.size());  // by a cell that is not empty
    for (std::size_t row = 0; row < offsets.size() && !reading.has(Role::answer); ++row) {
        answers[row] = offsets[row] == absent ? Answer::failed : Answer::stored;
    }
    for (std::size_t i = reading.columns.size(); i-- > 0;) {
        if (reading.columns[i].role != Role::answer) {
            continue;
        }
        auto const meanings = meanings_of(table.columns[i], reading.success_words);
        for (std::size_t row = 0; row < answers.size(); ++row) {
            auto [word, answer] = meanings.at(table.columns[i].cells[row]);
            // A failure beside an offset may be a field of the payload. Go clients give it offset
            // 0.
            bool const contradicts = answer == Answer::failed && !offsets.empty() &&
                                     offsets[row] > 0 && !reading.is_named;
            bool const is_filled = word != Word::none && word != Word::nothing;
            if (!is_decided[row] || (is_filled && answer == Answer::aborted)) {
                answers[row] = contradicts ? Answer::unclear : answer;
            } else if (is_filled && answer != answers[row] && answers[row] != Answer::aborted) {
                answers[row] = Answer::unclear;
            }
            is_decided[row] = is_decided[row] || is_filled;
        }
    }
    return answers;
}

}  // namespace brokersim::reports::lists
