// Parses numbers without rounding, and looks answers up in word lists. An unlisted word is
// Word::unknown, and `check` may ask the user about it.
#include "reports/import/cells.h"

#include "files/alike.h"
#include "reports/history/history.h"
#include "reports/import/table.h"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <cmath>

namespace brokersim::reports::lists {
namespace {

constexpr std::string_view stored_words =
    "ok okay ack acks acked acknowledged success succeeded successful successfully delivered done "
    "stored persisted commit committed written completed complete published confirmed appended "
    "saved produced replicated gespeichert bestatigt erfolg erfolgreich succes reussi exito "
    "✓ ✔ ✅ ☑";
constexpr std::string_view yes_words =
    "true t yes y on ja oui si sim tak vrai wahr vero waar verdadero да истина 是 はい ✓ ✔ ✅ ☑ √ "
    "👍";
constexpr std::string_view no_words =
    "false f no n off nein non nee nao nie faux falso falsch onwaar нет ложь 否 いいえ ✗ ✘ ✖ ❌ ❎ "
    "👎";
constexpr std::string_view negations = "not no never without didn wasn nicht kein keine ohne pas";
/// Words that may accompany a success without changing its meaning, as in "ok after 12 ms".
constexpr std::string_view filler_words =
    "the message record in after at on by to was is has been and all offset partition broker "
    "brokers leader http code status received ms us s seconds retries attempts retry attempt "
    "created sent accepted";
// The lists below are matched against an answer with its spaces and punctuation removed.
constexpr std::string_view no_error_names =
    "noerror noerrors noerr errnoerror errornone errorcodenone errorsnone errcodenone errornull "
    "errornil errorcode0 errorcodenoerror error0 errors0 err0 0errors 0error errno0 errorfalse "
    "withouterror withouterrors noexception nofailure exceptionnone exitcode0 kafkaerrornone code0 "
    "rdkafkaresperrnoerror kafkaerrornoerror errorsnoerror errorcodesnone keinfehler ohnefehler "
    "sanserreur";
constexpr std::string_view abort_parts = "abort rollback rolledback uncommitted notcommitted";
constexpr std::string_view error_parts =
    "error errno exception timeout timedout fail refus reject abort expired disconnect unavailable "
    "notavailable denied cancel unreachable invalid nack brokenpipe notleader connectionreset "
    "connectionclosed unacked unacknowledged unconfirmed econn etimed epipe noroute fatal dropped "
    "unsent undelivered notenough toolarge corrupt outofrange outoforder duplicatesequence fenced "
    "violation unsupported exceeded unknowntopic unknownproducer unknownserver unknownoutcome "
    "illegal transport queuefull purge brokersdown unauthorized loadinprogress inconsistent "
    "interrupted lost fehler zeituberschreitung abgelehnt erreur echec echou fallo rechaz ошибк";

/// Classifies an answer that is in no word list as a whole, by looking at its single words.
Word word_of_phrase(const std::vector<std::string>& words) {
    std::string joined;
    std::size_t successes = 0;
    std::size_t denials = 0;
    std::size_t others = 0;
    for (const std::string& word : words) {
        joined += word;
        if (is_in(stored_words, word)) {
            ++successes;
        } else if (is_in(negations, word) || is_in(no_words, word)) {
            ++denials;  // "not ok", "success: false"
        } else if (word == "0" || !(has_digit(word.substr(0, 1)) || is_in(filler_words, word) ||
                                    is_in(yes_words, word))) {
            ++others;
        }
    }
    if (is_in(no_error_names, joined)) {
        return Word::stored;
    }
    if (contains_any(joined, abort_parts) && !contains_any(joined, "conn")) {
        return Word::aborted;
    }
    if (contains_any(joined, error_parts)) {
        // "ok after a timeout" and "no timeout" are ambiguous; "ack timeout" is a failure.
        const std::string& first = words.front();
        bool const names_class =
            contains_any(first, "exception") || (first.ends_with("error") && first != "error");
        bool const is_pair = words.size() == 2;
        bool const is_open = successes > 0 || (is_pair && is_in(negations, first));
        return names_class || (is_pair && first == "ack") || !is_open ? Word::failed
                                                                      : Word::unknown;
    }
    if (successes > 0) {
        return others > 0 ? Word::unknown : denials == 0 ? Word::stored : Word::failed;
    }
    bool const is_http_error = words.size() > 1 && !has_digit(words[1]) &&
                               plain_number(words[0]) >= 400 && plain_number(words[0]) < 600;
    return is_http_error ? Word::failed : Word::unknown;
}

}  // namespace

std::optional<std::int64_t> plain_number(std::string_view cell) {
    std::int64_t number = 0;
    auto const [end, error] = std::from_chars(cell.begin(), cell.end(), number);
    std::string_view const rest{end, cell.end()};
    bool const is_whole = rest.empty() || rest == ".0" || rest == ".00";
    return error == std::errc{} && is_whole && number <= offset_max ? std::optional{number}
                                                                    : std::nullopt;
}

std::optional<std::int64_t> formatted_number(std::string_view cell) {
    if (auto const number = plain_number(cell)) {
        return number;
    }
    std::string digits;
    bool is_grouped = has_digit(cell.substr(0, 1)) && !cell.starts_with('0');
    for (std::string_view rest = cell; is_grouped && !rest.empty();) {
        std::size_t const size = std::min(rest.find_first_not_of("0123456789"), rest.size());
        std::size_t const next = std::min(rest.find_first_of("0123456789", size), rest.size());
        std::string_view const mark = rest.substr(size, next - size);
        is_grouped =
            (digits.empty() ? size <= 3 : size == 3) &&
            (next == rest.size() ? mark.empty()
                                 : mark == " " || is_in(". , ' _ \u00a0 \u202f \u2019", mark));
        digits += rest.substr(0, size);
        rest.remove_prefix(next);
    }
    if (is_grouped) {
        return plain_number(digits);
    }
    constexpr double shown_exactly = 1e11;  // spreadsheets round larger numbers
    std::string const text = folded(unquoted(cell));
    double number = 0;
    auto const [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    bool const is_whole = error == std::errc{} && end == text.data() + text.size() &&
                          std::abs(number) < shown_exactly && std::trunc(number) == number;
    return is_whole ? std::optional{static_cast<std::int64_t>(number)} : std::nullopt;
}

std::optional<PartitionCell> partition_cell(std::string_view cell) {
    std::string_view topic;
    std::optional<std::int64_t> number = formatted_number(cell);
    if (!number && (is_placeholder(cell) || cell.ends_with("--1") || cell.ends_with("[-1]"))) {
        return PartitionCell{};
    }
    if (!number) {
        cell.remove_suffix(cell.ends_with(']') || cell.ends_with(')') ? 1 : 0);
        topic = cell.substr(0, cell.find_last_not_of("0123456789") + 1);
        number = plain_number(cell.substr(topic.size()));
        topic = topic.substr(0, topic.find_last_not_of(" -/:[(@") + 1);
    }
    return number && *number <= INT32_MAX
               ? std::optional{PartitionCell{
                     topic, static_cast<std::int32_t>(std::max<std::int64_t>(*number, -1))}}
               : std::nullopt;
}

Word word_of(std::string_view cell) {
    // Anything beyond this length is taken for a stack trace.
    constexpr std::size_t answer_bytes_max = 1000;
    std::string const text = folded(unquoted(cell).substr(0, answer_bytes_max));
    if (auto const number = plain_number(text)) {
        return *number < 0 ? Word::failed : Word::number;
    }
    for (auto const& [vocabulary, word] :
         {std::pair<std::string_view, Word>{"none null nil <nil> undefined", Word::none},
          {"- n/a na nan #n/a <na> inf infinity", Word::nothing},
          {"sent accepted", Word::sent},
          {"unknown pending indeterminate", Word::failed},
          {yes_words, Word::yes},
          {no_words, Word::no}}) {
        if (is_in(vocabulary, text)) {
            return word;
        }
    }
    return text.empty() ? Word::nothing : word_of_phrase(words_in(text));
}

bool is_placeholder(std::string_view cell) {
    Word const word =
        has_digit(cell) && cell.find(' ') == cell.npos ? Word::unknown : word_of(cell);
    return word == Word::none || word == Word::nothing || word == Word::failed;
}

std::vector<std::string> words_in(std::string_view text) {
    std::vector<std::string> words(1);
    for (char const c : text) {
        auto const byte = static_cast<unsigned char>(c);
        if (byte >= 0x80 || std::isalnum(byte) != 0) {
            words.back() += c;
        } else if (!words.back().empty()) {
            words.emplace_back();
        }
    }
    words.resize(words.size() - (words.back().empty() ? 1 : 0));
    return words;
}

bool is_in(std::string_view vocabulary, std::string_view word) {
    for (std::size_t at = 0, end = 0; at < vocabulary.size(); at = end + 1) {
        end = std::min(vocabulary.find(' ', at), vocabulary.size());
        if (vocabulary.substr(at, end - at) == word) {
            return true;
        }
    }
    return false;
}

bool contains_any(std::string_view text, std::string_view vocabulary) {
    for (std::size_t at = 0, end = 0; at < vocabulary.size(); at = end + 1) {
        end = std::min(vocabulary.find(' ', at), vocabulary.size());
        if (text.find(vocabulary.substr(at, end - at)) != text.npos) {
            return true;
        }
    }
    return false;
}

}  // namespace brokersim::reports::lists
