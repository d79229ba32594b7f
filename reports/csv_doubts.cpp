// Compares the messages that only one list has, folded.
#include "reports/csv_doubts.h"

#include "files/alike.h"
#include "reports/csv_cells.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <string_view>
#include <unordered_set>

namespace brokersim::reports {
namespace {

constexpr std::string_view write_as_text =
    "a spreadsheet has rounded this number: make its column text before you save the list";

constexpr std::string_view changed_text =
    "most likely a program changed the encoding, letter case, accents, blanks, quotes or zeros as "
    "in 7 and 7.0, "
    "or rounded a number, in one of the lists. Compare them as the clients wrote them";

constexpr std::string_view or_different =
    ". If no program touched them, add --as-written: then these are different messages";

constexpr std::string_view or_message = ". If it is a message, add --as-written";

using Values = std::vector<std::string_view>;

/// The messages of one list that the other one lacks.
Values only_in(const CsvList& list, const CsvList& other) {
    std::unordered_set<std::string_view> known;
    for (const CsvMessage& message : other.messages) {
        known.insert(message.value);
    }
    Values values;
    for (const CsvMessage& message : list.messages) {
        if (!known.contains(message.value)) {
            values.push_back(message.value);
        }
    }
    return values;
}

bool is_ascii(std::string_view text) {
    return std::all_of(text.begin(), text.end(),
                       [](char c) { return static_cast<unsigned char>(c) < 0x80; });
}

/// Whether these have letters beyond ASCII, and are UTF-8.
bool has_foreign_letters(const Values& values) {
    return std::any_of(values.begin(), values.end(),
                       [](std::string_view value) { return !is_ascii(value) && is_utf8(value); });
}

std::string not_utf8(std::string_view text, std::string_view list) {
    return fmt::format(
        "\"{}\" in the {} list is not UTF-8, as the other list is. If it has a code page of "
        "Windows, convert it: `iconv -f WINDOWS-1252 -t UTF-8`",
        visible(text), list);
}

/// Finds a list in a code page: none of its letters beyond ASCII is UTF-8.
std::optional<std::string> doubt_encoding(const Values& own, const Values& other,
                                          std::string_view list) {
    auto const wrong = std::find_if_not(own.begin(), own.end(), is_utf8);
    bool const doubtful =
        wrong != own.end() && !has_foreign_letters(own) && has_foreign_letters(other);
    return doubtful ? std::optional{not_utf8(*wrong, list)} : std::nullopt;
}

std::string only_ascii(std::string_view text) {
    std::string letters{text};
    std::erase_if(letters, [](char c) { return static_cast<unsigned char>(c) >= 0x80; });
    return letters;
}

/// Finds single messages in a code page, in a list that was put together from several.
std::optional<std::string> doubt_letters(const Values& own, const Values& other,
                                         std::string_view list) {
    std::unordered_set<std::string> known;
    for (std::string_view const value : other) {
        if (!is_ascii(value) && is_utf8(value)) {
            known.insert(only_ascii(value));
        }
    }
    for (std::string_view const value : own) {
        if (!is_utf8(value) && known.contains(only_ascii(value))) {
            return not_utf8(value, list);
        }
    }
    return std::nullopt;
}

std::optional<std::string> doubt_rounding(const Values& values) {
    for (std::string_view const value : values) {
        if (std::string_view const number = rounded_number(value); !number.empty()) {
            return fmt::format("{}: {}", number, write_as_text);
        }
    }
    return std::nullopt;
}

std::optional<std::string> doubt_spelling(const Values& sent, const Values& received) {
    auto const alike = find_alike(sent, received);
    return alike ? std::optional{fmt::format("\"{}\" was sent, and \"{}\" was received: {}",
                                             visible(alike->first), visible(alike->second),
                                             changed_text)}
                 : std::nullopt;
}

/// The numbers and the months in a text such as "01. Mrz", "3-1" and "2026-03-01 00:00".
struct DateParts {
    explicit DateParts(std::string_view text) {
        constexpr std::array<std::string_view, 24> month_names{
            "jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec",
            "mrz", "mai", "okt", "dez", "fev", "avr", "aou", "abr", "ago", "ene", "dic", "set"};
        std::string word;
        for (char const c : folded(text) + " ") {
            bool const is_digit = c >= '0' && c <= '9';
            bool const is_letter = c >= 'a' && c <= 'z';
            bool const is_number = !word.empty() && word.front() <= '9';
            is_joined =
                is_joined || (!word.empty() && (is_letter || is_digit) && is_digit != is_number);
            has_colon = has_colon || c == ':';
            digits += is_digit ? 1U : 0U;
            if (!word.empty() && (is_digit != is_number || (!is_digit && !is_letter))) {
                bool const is_month = std::find(month_names.begin(), month_names.end(),
                                                word.substr(0, 3)) != month_names.end();
                numbers += is_number ? 1U : 0U;
                years += is_number && word.size() == 4 ? 1U : 0U;
                months += is_month ? 1U : 0U;
                others += !is_number && !is_month ? 1U : 0U;
                word.clear();
            }
            word += is_digit || is_letter ? std::string{c} : "";
        }
    }

    /// What a spreadsheet shows for a date or a time. It counts days, and 5 digits are enough.
    [[nodiscard]] bool is_date() const {
        bool const is_serial = numbers == 1 && months == 0 && digits == 5;
        bool const is_time = numbers == 3 && months == 0 && has_colon;
        return others == 0 && !is_joined &&
               (is_serial || is_time || (months == 1 && numbers >= 1 && numbers <= 2) ||
                (months == 0 && years == 1 && numbers >= 3));
    }
    /// What a spreadsheet takes for a date: 3-1, 3/1 and MARCH1.
    [[nodiscard]] bool may_become_date() const {
        return others == 0 && numbers + months >= 2 && numbers + months <= 3;
    }

    std::size_t numbers = 0;
    std::size_t years = 0;
    std::size_t months = 0;
    std::size_t others = 0;
    std::size_t digits = 0;
    bool is_joined = false;  // "march1"
    bool has_colon = false;
};

std::optional<std::string> doubt_dates(const Values& own, const Values& other,
                                       std::string_view list) {
    auto const is_date = [](std::string_view value) { return DateParts{value}.is_date(); };
    auto const date = std::find_if(own.begin(), own.end(), is_date);
    bool const has_source = std::any_of(other.begin(), other.end(), [&](std::string_view value) {
        return DateParts{value}.may_become_date();
    });
    if (date == own.end() || !has_source || std::any_of(other.begin(), other.end(), is_date)) {
        return std::nullopt;
    }
    return fmt::format(
        "\"{}\" in the {} list looks like a date that a spreadsheet made of a message: make its "
        "column text before you save the list",
        visible(*date), list);
}

/// Finds a first line without digits that only one list has, above messages with digits or above
/// messages that the other list has too.
std::optional<std::string> doubt_heading(const CsvList& list, const Values& only,
                                         std::string_view name) {
    constexpr std::string_view digits = "0123456789";
    if (list.has_heading || list.messages.size() < 3 || only.empty() ||
        only.front() != list.messages.front().value || list.messages.front().offset != absent ||
        only.front().find_first_of(digits) != only.front().npos) {
        return std::nullopt;
    }
    // A message with an answer is a message.
    bool const is_answered =
        list.has(CsvField::answer) && list.messages.front().outcome != CsvOutcome::unknown;
    if (is_answered) {
        return std::nullopt;
    }
    bool const is_unlike =
        std::all_of(list.messages.begin() + 1, list.messages.end(), [&](const CsvMessage& message) {
            return message.value.find_first_of(digits) != std::string::npos;
        });
    if (!is_unlike && only.size() > 1) {
        return std::nullopt;
    }
    return fmt::format(
        "\"{}\" in the first line of the {} list: is it a heading? Then write \"message\" there",
        visible(only.front()), name);
}

/// Finds a text that was not sent, but stands in as many lines as there are messages: each message
/// has several lines.
std::optional<std::string> doubt_layout(const CsvList& list, const Values& only) {
    constexpr std::size_t fewest = 3;
    std::map<std::string_view, std::size_t> lines;
    for (std::string_view const value : only) {
        ++lines[value];
    }
    for (const auto& [value, count] : lines) {
        std::size_t const others = list.messages.size() - only.size();
        if (count >= fewest && count + 1 >= others) {
            return fmt::format(
                "\"{}\" stands in {} lines of the second list, beside the messages: write each "
                "message in one line",
                visible(value), count);
        }
    }
    return std::nullopt;
}

/// Finds a last line such as "3 messages" or "Total: 3" that only one list has.
std::optional<std::string> doubt_sum(const CsvList& list, const Values& only,
                                     std::string_view name) {
    if (list.messages.size() < 3 || only.empty() || only.back() != list.messages.back().value) {
        return std::nullopt;
    }
    auto const without_digits = [](std::string text) {
        std::erase_if(text, [](char c) { return c >= '0' && c <= '9'; });
        return text;
    };
    // "order 59" may be the last of 60 messages.
    if (without_digits(list.messages.back().value) ==
        without_digits(list.messages[list.messages.size() - 2].value)) {
        return std::nullopt;
    }
    constexpr std::string_view digits = "0123456789";
    bool const is_unlike =
        list.messages.back().offset == absent && !list.has(CsvField::answer) &&
        only.back().find_first_of(digits) == only.back().npos &&
        std::all_of(list.messages.begin(), list.messages.end() - 1, [&](const CsvMessage& message) {
            return message.value.find_first_of(digits) != std::string::npos;
        });
    bool const lacks_place =
        list.messages.back().offset == absent && !list.has(CsvField::answer) &&
        std::none_of(list.messages.begin(), list.messages.end() - 1,
                     [](const CsvMessage& message) { return message.offset == absent; });
    std::string const text = " " + folded(only.back()) + " ";
    std::string const count = std::to_string(list.messages.size() - 1);
    bool const is_sum = text.find(" " + count + " ") != text.npos || text.starts_with(" total") ||
                        text.starts_with(" sum") || text.starts_with(" gesamt") ||
                        text.ends_with(" rows ") || is_unlike || lacks_place;
    return is_sum ? std::optional{fmt::format(
                        "\"{}\" in the last line of the {} list: is it a sum or a remark? "
                        "Then remove the line",
                        visible(only.back()), name)}
                  : std::nullopt;
}

/// Finds a message that has a cell in front, because a number there has the separator in it.
std::optional<std::string> doubt_cells(const Values& own, const Values& other,
                                       std::string_view list) {
    std::unordered_set<std::string_view> const known(other.begin(), other.end());
    for (std::string_view const value : own) {
        std::size_t const end = std::min(value.find_first_of(",; "), value.size());
        bool const is_number =
            end > 0 && value.find_first_not_of("0123456789") == end && end < value.size();
        if (is_number && known.contains(value.substr(end + 1))) {
            return fmt::format(
                "\"{}\" in the {} list has a part of a number before the message: write numbers "
                "without marks between the thousands",
                visible(value), list);
        }
    }
    return std::nullopt;
}

}  // namespace

std::optional<std::string> doubt_lists(const CsvLists& lists) {
    Values const sent = only_in(lists.sent, lists.received);
    Values const received = only_in(lists.received, lists.sent);
    std::optional<std::string> doubt;
    auto const ask = [&](std::string_view way_out, auto check, auto&&... arguments) {
        auto const found = doubt ? std::nullopt : check(arguments...);
        doubt = found ? *found + std::string{way_out} : doubt;
    };
    if (!lists.received.messages.empty()) {
        ask(or_message, doubt_heading, lists.sent, sent, "first");
        ask(or_message, doubt_heading, lists.received, received, "second");
        ask(or_message, doubt_sum, lists.sent, sent, "first");
        ask(or_message, doubt_sum, lists.received, received, "second");
        ask(or_message, doubt_layout, lists.received, received);
    }
    if (sent.empty() || received.empty()) {
        return doubt;
    }
    ask(or_different, doubt_letters, sent, received, "first");
    ask(or_different, doubt_letters, received, sent, "second");
    ask(or_different, doubt_rounding, sent);
    ask(or_different, doubt_rounding, received);
    ask(or_different, doubt_spelling, sent, received);
    ask(or_different, doubt_dates, sent, received, "first");
    ask(or_different, doubt_dates, received, sent, "second");
    ask(or_different, doubt_cells, sent, received, "first");
    ask(or_different, doubt_cells, received, sent, "second");
    return doubt;
}

std::optional<std::string> doubt_order(const CsvSheets& sheets) {
    const CsvSheet& received = sheets.received;
    std::optional<std::size_t> const answers = received.column_of(CsvField::answer);
    if (!answers || sheets.sent.column_of(CsvField::answer)) {
        return std::nullopt;
    }
    std::size_t const column = *answers;
    const auto& rows = received.table.rows;
    auto const answer = std::find_if(
        rows.begin() + (received.has_heading ? 1 : 0), rows.end(), [&](const auto& row) {
            CsvWord const word = csv_word(row[column]);
            return word == CsvWord::stored || word == CsvWord::failed || word == CsvWord::yes ||
                   word == CsvWord::no;
        });
    if (answer == rows.end()) {
        return std::nullopt;
    }
    std::string option;
    for (CsvField const field : received.roles) {
        option += option.empty() ? "" : ",";
        option += field == CsvField::answer ? "-" : csv_field_name(field);
    }
    return fmt::format(
        "only the second list has answers, such as \"{}\" in column {}: the list of what was sent "
        "comes first. If the order is right, add --received-columns {}",
        visible((*answer)[column]), column + 1, option);
}

std::string note_on(const CsvLists& lists) {
    if (lists.received.messages.empty()) {
        return "the second list has no messages; if its reader failed, read the topic again";
    }
    for (const Values& values :
         {only_in(lists.sent, lists.received), only_in(lists.received, lists.sent)}) {
        auto const wrong = std::find_if_not(values.begin(), values.end(), is_utf8);
        if (wrong != values.end()) {
            return fmt::format(
                "\"{}\" is not UTF-8; if its list has a code page of Windows, convert it: `iconv "
                "-f "
                "WINDOWS-1252 -t UTF-8`",
                visible(*wrong));
        }
    }
    return "";
}

std::optional<std::string> doubt_lines(const std::vector<std::string>& sent,
                                       const std::vector<std::string>& received) {
    Values const first{sent.begin(), sent.end()};
    Values const second{received.begin(), received.end()};
    auto const doubt = doubt_encoding(first, second, "first");
    return doubt ? doubt : doubt_encoding(second, first, "second");
}

std::string why_nothing_is_common(const std::vector<std::string>& sent,
                                  const std::vector<std::string>& received, bool alike) {
    for (const std::vector<std::string>* const lines : {&sent, &received}) {
        if (auto const doubt = doubt_rounding(Values(lines->begin(), lines->end()))) {
            return *doubt;
        }
    }
    if (alike) {
        return fmt::format("the messages of the two lists are only similar: {}", changed_text);
    }
    return "the two lists have no message in common. Either they are of different runs, or the "
           "columns are not found: name them, for example with --sent-columns value,answer "
           "--received-columns partition,offset,value";
}

}  // namespace brokersim::reports
