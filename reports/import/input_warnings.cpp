// Finds input mistakes by examining messages that are in only one of the sent and received lists.
#include "reports/import/input_warnings.h"

#include "files/alike.h"
#include "files/escape.h"
#include "reports/import/cells.h"

#include <fmt/format.h>

#include <algorithm>
#include <regex>
#include <set>

namespace brokersim::reports::lists {
namespace {

using Values = std::vector<std::string>;
using Mistake = std::optional<std::string>;

std::string_view ordinal(Side side) {
    return side == Side::sent ? "first" : "second";
}

/// The distinct messages of `list` that `other` lacks, in list order.
Values only_in(const List& list, const List& other, const Names& names) {
    std::vector<bool> is_known(names.value_count());
    for (const Message& message : other.messages) {
        is_known[message.value] = true;
    }
    Values values;
    for (const Message& message : list.messages) {
        if (!is_known[message.value]) {
            is_known[message.value] = true;
            values.push_back(names.value_text(message.value));
        }
    }
    return values;
}

std::string not_utf8(std::string_view text) {
    return cited(text) +
           " is not UTF-8. If its list has a code page of Windows, convert it: `iconv -f "
           "WINDOWS-1252 -t UTF-8`";
}

/// Finds a first or last line that is unlike the messages: a heading, a total or a remark.
Mistake find_stray_line(const List& list, const Values& only, const Names& names, Side side) {
    std::size_t const count = list.messages.size();
    if (count < 3 || only.empty()) {
        return std::nullopt;
    }
    auto const text = [&](std::size_t i) { return names.value_text(list.messages[i].value); };
    auto const shape = [&](std::size_t i) {
        std::string letters = text(i);
        std::erase_if(letters, [](char c) { return c >= '0' && c <= '9'; });
        return letters;
    };
    for (std::size_t const end : {std::size_t{0}, count - 1}) {
        const Message& message = list.messages[end];
        std::size_t const neighbour = end == 0 ? 1 : end - 1;
        bool const is_answered =
            list.reading.has(Role::answer) && message.answer != Answer::unknown;
        if (text(end) != (end == 0 ? only.front() : only.back()) || message.offset != absent ||
            is_answered || shape(end) == shape(neighbour)) {
            continue;
        }
        bool is_unlike = !has_digit(text(end));
        for (std::size_t i = 0; is_unlike && i < count; ++i) {
            is_unlike = i == end || has_digit(text(i));
        }
        std::vector<std::string> const words = words_in(folded(text(end)));
        bool const is_sum =
            end > 0 && std::ranges::count(words, std::to_string(count - 1)) > 0 &&
            contains_any(folded(text(end)), "total sum count rows lines records messages gesamt");
        bool const lacks_position =
            side == Side::received && list.messages[neighbour].offset != absent;
        bool const has_names =
            end == 0 && words.size() > 1 && words.size() < 5 && !has_digit(text(end)) &&
            std::ranges::any_of(
                words, [](auto& word) { return role_of_name(word) == Role::value; });
        if (is_unlike || is_sum || lacks_position || has_names) {
            return fmt::format(
                "{} in the {} line of the {} list: is it a heading, a sum or a remark? Then remove "
                "the line. If it is a message, add --as-written",
                cited(text(end)), end == 0 ? "first" : "last", ordinal(side));
        }
    }
    return std::nullopt;
}

/// Finds a message in `own` that a spreadsheet has rounded or turned into a date, provided that
/// `other` has no message of that form.
Mistake find_spreadsheet_damage(const Values& own, const Values& other) {
    static const std::regex rounded{R"(.*\d[.,]\d+E\+(1[1-9]|[2-9]\d).*)"};
    static const std::regex date{
        R"(\d{1,2}[-. ]+[A-Za-z]{3}([-. ]+\d{2,4})?|[A-Za-z]{3}[- ]\d\d|4\d{4}|)"
        R"((\d{1,2}[./]\d{1,2}[./]\d{4}|\d{4}-\d\d-\d\d)( [\d:]+)?|\d+:\d\d:00)"};
    static const std::regex becomes_date{
        R"(\d+[-/.:]\d+([-/.]\d+)?|(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*-?\d+)",
        std::regex::icase};
    auto const find = [](const Values& values, const std::regex& form) {
        constexpr std::size_t cell_bytes_max = 40;
        auto const found = std::ranges::find_if(values, [&](const std::string& value) {
            return value.size() <= cell_bytes_max && std::regex_match(value, form);
        });
        return found == values.end() ? nullptr : &*found;
    };
    for (const std::regex* const form : {&rounded, &date}) {
        const std::string* const changed = find(own, *form);
        if (changed != nullptr && find(other, *form) == nullptr &&
            (form == &rounded || find(other, becomes_date) != nullptr)) {
            return fmt::format(
                "a spreadsheet has {} {}: make its column text before you save the list",
                form == &rounded ? "rounded a number to" : "turned a message into the date",
                cited(*changed));
        }
    }
    return std::nullopt;
}

/// Finds a non-UTF-8 message in `own` that has the same ASCII characters as a UTF-8 message in
/// `other`.
Mistake find_encoding_mismatch(const Values& own, const Values& other) {
    auto const ascii_of = [](std::string text) {
        std::erase_if(text, [](char c) { return static_cast<unsigned char>(c) >= 0x80; });
        return text;
    };
    Values known;
    for (const std::string& value : other) {
        if (std::string ascii = ascii_of(value); ascii.size() < value.size() && is_utf8(value)) {
            known.push_back(std::move(ascii));
        }
    }
    std::ranges::sort(known);
    auto const found = std::ranges::find_if(own, [&](const std::string& value) {
        return !is_utf8(value) && std::ranges::binary_search(known, ascii_of(value));
    });
    return found == own.end() ? Mistake{} : not_utf8(*found);
}

/// Finds a message in `parts` that is a prefix or suffix of one in `wholes`, cut at a separator.
Mistake find_cut_message(Values parts, Values wholes) {
    auto const reverse = [](std::string& text) { std::ranges::reverse(text); };
    for (bool const is_reversed : {false, true}) {
        std::ranges::sort(wholes);
        for (std::string& part : parts) {
            auto const whole = std::ranges::upper_bound(wholes, part);
            if (whole != wholes.end() && whole->starts_with(part) &&
                std::string_view{" \t\n,;|"}.find((*whole)[part.size()]) != std::string::npos) {
                if (is_reversed) {
                    reverse(part);
                    reverse(*whole);
                }
                return fmt::format(
                    "one list has {}, the other {}: if a separator has cut the "
                    "message, name the format of its list",
                    cited(*whole), cited(part));
            }
            reverse(part);
        }
        std::ranges::for_each(wholes, reverse);
    }
    return std::nullopt;
}

/// Detects received records that span several lines: only every n-th line is a sent message, or
/// detection ignored a label and over a quarter of the lines match no sent message.
Mistake find_multiline_records(const Lists& lists) {
    std::vector<bool> is_sent(lists.names.value_count());
    for (const Message& message : lists.sent.messages) {
        is_sent[message.value] = true;
    }
    std::size_t count = 0;
    std::size_t previous = 0;
    std::set<std::size_t> strides;
    for (std::size_t row = 0; row < lists.received.messages.size(); ++row) {
        if (is_sent[lists.received.messages[row].value]) {
            strides.insert(count++ == 0 ? 0 : row - previous);
            previous = row;
        }
    }
    const Reading& reading = lists.received.reading;
    std::size_t const lines = lists.received.messages.size();
    bool const is_periodic = count > 2 && strides.size() == 2 && !strides.contains(1);
    bool const has_labels = reading.origin == Reading::Origin::cells && reading.skips_text &&
                            4 * (lines - count) > lines;
    if (lists.received.has_offsets || !(is_periodic || has_labels)) {
        return std::nullopt;
    }
    return fmt::format(
        "only {} of {} lines of the second list are messages that were sent: write each "
        "message in one line, or give kcat's format string. If the others are "
        "messages too, add --as-written",
        count, lines);
}

Mistake find_altered_message(const Values& sent, const Values& received) {
    for (auto* const find : {find_encoding_mismatch, find_spreadsheet_damage}) {
        for (const Mistake& found : {find(sent, received), find(received, sent)}) {
            if (found) {
                return found;
            }
        }
    }
    auto const alike = find_alike({sent.begin(), sent.end()}, {received.begin(), received.end()});
    if (!alike) {
        return std::nullopt;
    }
    return fmt::format(
        "{} was sent, and {} was received. They are only similar: most likely a program changed "
        "the "
        "encoding, letter case, accents, blanks, quotes or zeros as in 7 and 7.0, or rounded a "
        "number, in one of the lists. Compare them as the clients wrote them",
        cited(alike->first), cited(alike->second));
}

}  // namespace

std::string in_words(const Misfit& wrong, const Format& format, Side side) {
    return fmt::format("the {} list does not fit the format {}: {}{}", ordinal(side),
                       shell_quoted(format.name()),
                       wrong.line == 0 ? "" : fmt::format("line {}: ", wrong.line), wrong.text);
}

std::optional<std::string> find_input_mistake(const Lists& lists) {
    Values const sent = only_in(lists.sent, lists.received, lists.names);
    Values const received = only_in(lists.received, lists.sent, lists.names);
    Mistake mistake;
    if (!sent.empty() && !received.empty()) {
        mistake = find_altered_message(sent, received);
        mistake = mistake ? mistake : find_cut_message(sent, received);
        mistake = mistake ? mistake : find_cut_message(received, sent);
    }
    if (mistake) {
        return *mistake +
               ". If no program touched them, add --as-written: then these are different messages";
    }
    if (!lists.received.messages.empty()) {
        mistake = find_stray_line(lists.sent, sent, lists.names, Side::sent);
    }
    mistake = mistake ? mistake : find_multiline_records(lists);
    return mistake ? mistake
                   : find_stray_line(lists.received, received, lists.names, Side::received);
}

std::string input_warning(const Lists& lists) {
    if (lists.received.messages.empty()) {
        return "the second list has no messages; if its reader failed, read the topic again";
    }
    for (const Values& values : {only_in(lists.sent, lists.received, lists.names),
                                 only_in(lists.received, lists.sent, lists.names)}) {
        if (auto const wrong = std::ranges::find_if_not(values, is_utf8); wrong != values.end()) {
            return not_utf8(*wrong);
        }
    }
    return lists.warning;
}

std::string why_nothing_is_common(std::string_view sent, std::string_view received) {
    auto const first_lines = [](std::string_view text) {
        constexpr std::size_t lines_max = 1000;
        Values lines;
        for (Lines line{text}; lines.size() < lines_max && line.next();) {
            lines.emplace_back(line.text());
        }
        return lines;
    };
    return find_altered_message(first_lines(sent), first_lines(received))
        .value_or(
            "the two lists have no message in common. Either they are of different runs, or "
            "their formats are not found: name them with --sent-format and "
            "--received-format, or the columns, as in --sent-columns value,answer "
            "--received-columns partition,offset,value");
}

}  // namespace brokersim::reports::lists
