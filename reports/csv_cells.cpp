// Compares folded words, and reads numbers without rounding.
#include "reports/csv_cells.h"

#include "files/alike.h"
#include "reports/csv_answer_words.h"
#include "reports/history.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <vector>

namespace brokersim::reports {
namespace {

constexpr std::string_view digits = "0123456789";

constexpr std::array<std::string_view, 5> words_for_no_error{"none", "null", "nil", "<nil>",
                                                             "undefined"};

constexpr std::array<std::string_view, 12> words_for_nothing{
    "", "-", "n/a", "na", "nan", "null", "none", "nil", "#n/a", "<na>", "<nil>", "undefined"};

template <std::size_t size>
bool is_among(const std::array<std::string_view, size>& words, std::string_view cell) {
    return std::find(words.begin(), words.end(), cell) != words.end();
}

bool is_letter_or_digit(char c) {
    return static_cast<unsigned char>(c) >= 0x80 || digits.find(c) != digits.npos ||
           (c >= 'a' && c <= 'z');
}

/// The words of a folded text, and all its letters and digits.
struct Letters {
    explicit Letters(std::string_view text) : words(1) {
        for (char const c : text) {
            if (is_letter_or_digit(c) || (c == '\'' && !words.back().empty())) {
                words.back() += c;
                joined += is_letter_or_digit(c) ? std::string{c} : "";
            } else if (!words.back().empty()) {
                words.emplace_back();
            }
        }
        if (words.back().empty()) {
            words.pop_back();
        }
    }

    std::vector<std::string> words;
    std::string joined;
};

/// The success or error of an HTTP status with its text, such as "503 Service Unavailable".
CsvWord http_answer(const std::vector<std::string>& words) {
    constexpr std::size_t status_digits = 3;
    bool const has_status = words.size() > 1 && words.front().size() == status_digits &&
                            words.front().find_first_not_of(digits) == std::string::npos &&
                            digits.find(words[1].front()) == digits.npos;
    char const kind = has_status ? words.front().front() : '0';
    return kind == '4' || kind == '5' ? CsvWord::failed : CsvWord::unknown;
}

bool has_error(std::string_view letters) {
    return std::any_of(answer_words::errors.begin(), answer_words::errors.end(),
                       [&](std::string_view part) { return letters.find(part) != letters.npos; });
}

/// What an answer with an error in it says: "ok after a timeout" and "no timeout" leave it open.
CsvWord answer_with_error(const std::vector<std::string>& words, bool has_success) {
    std::string_view const first = words.front();
    bool const names_class =
        first.find("exception") != first.npos || (first.ends_with("error") && first != "error");
    bool const is_pair = words.size() == 2;
    bool const is_denied =
        is_pair && is_among(answer_words::negations, first) && has_error(words.back());
    bool const lacks_ack = is_pair && first == "ack";  // "ack timeout"
    return names_class || lacks_ack || (!has_success && !is_denied) ? CsvWord::failed
                                                                    : CsvWord::unknown;
}

/// What several words say together, or one that is in no table.
CsvWord answer_in_words(const Letters& text) {
    if (text.words.empty()) {
        return CsvWord::unknown;
    }
    if (is_among(answer_words::no_error, text.joined)) {
        return CsvWord::stored;
    }
    std::size_t successes = 0;
    std::size_t denials = 0;
    std::size_t others = 0;
    for (const std::string& word : text.words) {
        bool const is_mark = static_cast<unsigned char>(word.front()) >= 0x80;
        bool const is_number = digits.find(word.front()) != digits.npos;
        if (is_among(answer_words::stored, word) ||
            (is_mark && is_among(answer_words::yes, word))) {
            ++successes;
        } else if (is_among(answer_words::negations, word) || is_among(answer_words::no, word)) {
            ++denials;  // "not ok", "success: false"
        } else if (word == "0" || (!is_number && !is_among(answer_words::beside, word) &&
                                   !is_among(answer_words::yes, word))) {
            ++others;
        }
    }
    if (has_error(text.joined)) {
        return answer_with_error(text.words, successes > 0);
    }
    if (successes > 0 && others == 0) {
        return denials == 0 ? CsvWord::stored : CsvWord::failed;
    }
    return successes == 0 ? http_answer(text.words) : CsvWord::unknown;
}

bool is_plain(std::string_view text) {
    return !text.empty() && text.find_first_not_of(digits) == text.npos;
}

std::optional<std::int64_t> parsed(std::string_view text) {
    std::int64_t value = 0;
    auto const [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
    bool const whole = error == std::errc{} && end == text.data() + text.size();
    return whole && value <= offset_max ? std::optional{value} : std::nullopt;
}

/// The digits of 1.25e+02, which are 125; nothing if it is not a whole number.
std::optional<std::string> without_exponent(std::string_view text) {
    constexpr std::int64_t most = 18;
    std::size_t const letter = std::min(text.find('e'), text.size());
    std::string_view power = letter == text.size() ? "0" : text.substr(letter + 1);
    power.remove_prefix(power.starts_with('+') ? 1 : 0);
    std::string_view const number = text.substr(0, letter);
    std::size_t const point = std::min(number.find('.'), number.size());
    std::string_view fraction = number.substr(std::min(point + 1, number.size()));
    fraction = fraction.substr(0, fraction.find_last_not_of('0') + 1);
    std::int64_t const places = is_plain(power) ? parsed(power).value_or(most + 1) : most + 1;
    bool const good = is_plain(number.substr(0, point)) && places <= most &&
                      (fraction.empty() || is_plain(fraction)) &&
                      fraction.size() <= static_cast<std::size_t>(places);
    if (!good) {
        return std::nullopt;
    }
    return std::string{number.substr(0, point)} + std::string{fraction} +
           std::string(static_cast<std::size_t>(places) - fraction.size(), '0');
}

/// The digits of 1,230; nothing if the text has no marks between its thousands.
std::optional<std::string> without_marks(std::string_view text) {
    constexpr std::size_t group = 3;
    constexpr std::array<std::string_view, 10> marks{
        ".", ",", "'", " ", "_", "\u00a0", "\u202f", "\u2009", "\u2019", "\u066c"};
    std::size_t const first = std::min(text.find_first_not_of(digits), text.size());
    std::string number{text.substr(0, first)};
    text.remove_prefix(first);
    auto const mark = std::find_if(marks.begin(), marks.end(),
                                   [&](std::string_view each) { return text.starts_with(each); });
    if (number.empty() || number.size() > group || mark == marks.end()) {
        return std::nullopt;
    }
    while (text.starts_with(*mark) && is_plain(text.substr(mark->size(), group)) &&
           text.size() >= mark->size() + group) {
        number += text.substr(mark->size(), group);
        text.remove_prefix(mark->size() + group);
    }
    return text.empty() ? std::optional{number} : std::nullopt;
}

}  // namespace

std::optional<std::int64_t> csv_number(std::string_view text) {
    if (is_plain(text)) {
        return parsed(text);
    }
    bool const may_be_number =
        !text.empty() && (digits.find(text.front()) != digits.npos || text.front() < 0);
    if (!may_be_number || !rounded_number(text).empty()) {
        return std::nullopt;
    }
    std::string const plain = folded(text);  // has ASCII digits
    auto const whole = without_exponent(plain);
    return whole ? parsed(*whole) : std::nullopt;
}

std::optional<std::int64_t> csv_grouped_number(std::string_view text) {
    auto const number = without_marks(text);
    return number ? parsed(*number) : std::nullopt;
}

bool is_above_offset_max(std::string_view cell) {
    std::string const text = without_marks(cell).value_or(folded(cell));
    if (is_plain(text)) {
        return !parsed(text);
    }
    double number = 0;
    auto const [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    return error == std::errc{} && end == text.data() + text.size() && has_digit(text) &&
           number >= static_cast<double>(offset_max) && !csv_number(cell);
}

bool is_missing(std::string_view cell) {
    return is_among(words_for_nothing, folded(cell));
}

CsvWord csv_word(std::string_view cell) {
    std::string const text = folded(unquoted(cell));
    if (is_among(words_for_no_error, text)) {
        return CsvWord::none;
    }
    if (is_among(words_for_nothing, text)) {
        return CsvWord::nothing;
    }
    bool const is_negative = text.size() > 1 && text.front() == '-' && is_plain(text.substr(1));
    if (csv_number(cell) || is_negative) {
        return is_negative ? CsvWord::failed : CsvWord::number;
    }
    if (is_among(answer_words::weak, text)) {
        return CsvWord::weakly_stored;
    }
    if (is_among(answer_words::unanswered, text)) {
        return CsvWord::failed;
    }
    if (is_among(answer_words::yes, text)) {
        return CsvWord::yes;
    }
    return is_among(answer_words::no, text) ? CsvWord::no : answer_in_words(Letters{text});
}

bool has_digit(std::string_view cell) {
    return cell.find_first_of(digits) != cell.npos;
}

std::string csv_partition(std::string_view cell) {
    if (auto const number = csv_number(cell)) {
        return std::to_string(*number);
    }
    std::string const text = folded(cell);
    std::size_t const last = text.find_last_of(digits);
    // Clients report -1, or orders--1, for a message that got no partition.
    if (last == text.npos || is_missing(cell) || cell.starts_with('-') || cell.ends_with("--1")) {
        return "";
    }
    std::size_t const before = text.find_last_not_of(digits, last);
    std::size_t const begin = before == text.npos ? 0 : before + 1;
    return text.substr(begin, last + 1 - begin);
}

std::string csv_topic(std::string_view cell) {
    if (csv_number(cell) || csv_partition(cell).empty()) {
        return "";
    }
    std::string const text = folded(cell);
    std::size_t const before = text.find_last_not_of(digits, text.find_last_of(digits));
    return before == text.npos ? "" : text.substr(0, text.find_last_not_of(" -/:[(@", before) + 1);
}

std::string_view rounded_number(std::string_view text) {
    for (std::size_t at = text.find("E+"); at != text.npos; at = text.find("E+", at + 1)) {
        std::size_t const before =
            at == 0 ? text.npos : text.find_last_not_of("0123456789.", at - 1);
        std::size_t const begin = before == text.npos ? 0 : before + 1;
        std::size_t const end = std::min(text.find_first_not_of(digits, at + 2), text.size());
        std::string_view const number = text.substr(begin, at - begin);
        // Spreadsheets keep five places of numbers with more than eleven digits.
        constexpr std::int64_t shown_whole = 11;
        std::string_view const power = text.substr(at + 2, end - at - 2);
        bool const is_long = is_plain(power) && parsed(power).value_or(0) >= shown_whole;
        if (is_long && number.size() > 2 && number[1] == '.') {
            return text.substr(begin, end - begin);
        }
    }
    return {};
}

}  // namespace brokersim::reports
