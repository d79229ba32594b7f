// Turns tables into messages: answers become outcomes, and numbers that are no offsets are dropped.
#include "reports/csv_lists.h"

#include "files/alike.h"
#include "reports/csv_answers.h"
#include "reports/csv_cells.h"
#include "reports/csv_doubts.h"
#include "reports/csv_places.h"
#include "reports/csv_rival_columns.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <tuple>
#include <utility>

namespace brokersim::reports {

namespace {

/// Whether the numbers of a column have marks between their thousands. 1.000 beside 1.230, or
/// beside 999, is 1000; else it is 1, as programs print it that keep all numbers with decimals.
bool is_grouped(const CsvSheet& sheet, std::size_t column) {
    bool has_groups = false;
    bool has_plain = false;
    for (std::size_t i = sheet.has_heading ? 1U : 0U; i < sheet.table.rows.size(); ++i) {
        const std::string& cell = sheet.table.rows[i][column];
        if (csv_grouped_number(cell) && !csv_number(cell)) {
            return true;
        }
        has_groups = has_groups || csv_grouped_number(cell);
        has_plain = has_plain || (csv_number(cell) && cell.find('.') == cell.npos);
    }
    return has_groups && has_plain;
}

/// Names the first cell among the offsets that is no offset; nothing if there is none.
std::optional<std::string> doubt_offsets(const CsvSheet& sheet, std::string_view list) {
    for (std::size_t c = 0; c < sheet.roles.size(); ++c) {
        for (std::size_t i = sheet.has_heading ? 1U : 0U;
             sheet.roles[c] == CsvField::offset && i < sheet.table.rows.size(); ++i) {
            const std::string& cell = sheet.table.rows[i][c];
            CsvWord const word = csv_word(cell);
            bool const says_none =
                word == CsvWord::none || word == CsvWord::nothing || word == CsvWord::failed;
            if (!csv_number(cell) && !csv_grouped_number(cell) && !says_none) {
                std::string const advice =
                    is_above_offset_max(cell)
                        ? fmt::format("the largest is {}. If the column has other numbers,",
                                      offset_max)
                        : "write whole numbers, or";
                return fmt::format(
                    "\"{}\" in column {} of the {} list is no offset: {} name the columns, for "
                    "example with --{}-columns value,-",
                    visible(cell), c + 1, list, advice, list == "first" ? "sent" : "received");
            }
        }
    }
    return std::nullopt;
}

CsvMessage message_of(const std::vector<std::string>& row, const std::vector<CsvField>& roles,
                      const std::vector<bool>& grouped) {
    CsvMessage message;
    for (std::size_t c = 0; c < roles.size(); ++c) {
        if (roles[c] == CsvField::value) {
            message.value = row[c];
        } else if (roles[c] == CsvField::partition) {
            message.partition = csv_partition(row[c]);
            message.topic = csv_topic(row[c]);
        } else if (roles[c] == CsvField::offset) {
            auto const number = grouped[c] ? csv_grouped_number(row[c]) : std::nullopt;
            message.offset = number ? *number : csv_number(row[c]).value_or(absent);
        }
    }
    return message;
}

/// Whether the last row has the sums of a table, or the number of its rows and nothing else.
bool ends_in_sums(const CsvSheet& sheet) {
    constexpr std::array<std::string_view, 9> words{
        "total", "totals", "sum", "grand total", "summe", "gesamt", "somme", "suma", "count"};
    const auto& rows = sheet.table.rows;
    std::size_t const first = sheet.has_heading ? 1U : 0U;
    if (sheet.table.columns < 2 || rows.size() < first + 2) {
        return false;
    }
    const auto& last = rows.back();
    std::size_t const count = rows.size() - first - 1;
    bool const has_word = std::any_of(last.begin(), last.end(), [&](const std::string& cell) {
        std::string text = folded(cell);
        text.resize(text.find_last_not_of(": ") + 1);
        return std::find(words.begin(), words.end(), text) != words.end();
    });
    auto const filled = [](const std::vector<std::string>& row) {
        return row.size() - static_cast<std::size_t>(std::count(row.begin(), row.end(), ""));
    };
    const auto& before = rows[rows.size() - 2];
    auto const at = static_cast<std::size_t>(
        std::find(last.begin(), last.end(), std::to_string(count)) - last.begin());
    // Messages may be numbers, too.
    bool const is_count =
        at < last.size() && !csv_number(before[at]) && filled(last) == 1 && filled(before) > 1;
    return (sheet.has_heading && has_word && filled(last) < filled(before)) || is_count;
}

/// keeps_empty: a row with an offset and no message is a record.
CsvList list_of(const CsvSheet& sheet, bool keeps_empty) {
    CsvList list;
    list.has_heading = sheet.has_heading;
    list.separator = sheet.table.separator;
    list.roles = sheet.roles;
    CsvAnswers const answers{sheet};
    std::map<std::string, std::size_t> questions;
    std::vector<bool> grouped;
    for (std::size_t c = 0; c < sheet.roles.size(); ++c) {
        grouped.push_back(sheet.roles[c] == CsvField::offset && is_grouped(sheet, c));
    }
    std::optional<std::size_t> const topic = topic_column(sheet);
    std::size_t const end = sheet.table.rows.size() - (ends_in_sums(sheet) ? 1U : 0U);
    for (std::size_t i = sheet.has_heading ? 1U : 0U; i < end; ++i) {
        CsvMessage message = message_of(sheet.table.rows[i], sheet.roles, grouped);
        if (topic) {
            message.topic = folded(sheet.table.rows[i][*topic]);
        }
        if (message.value.empty() && keeps_empty && message.offset != absent) {
            message.value = "(empty)";
        }
        if (message.value.empty()) {
            ++list.empty;
            continue;
        }
        message.outcome = answers.outcome(sheet.table.rows[i]);
        message.acked = message.outcome == CsvOutcome::stored;
        if (message.outcome == CsvOutcome::unknown) {
            auto const asked =
                questions.try_emplace(answers.question(sheet, i), questions.size()).first;
            message.answer = asked->second;
            list.has_questions = questions.size() > 1;
            if (list.question.empty()) {
                list.question = asked->first;
            }
        }
        list.messages.push_back(std::move(message));
    }
    return list;
}

/// Whether offsets name several messages each: then partitions are missing, or it is another
/// number.
bool clashes(const CsvList& list) {
    std::map<std::pair<std::string_view, std::int64_t>, std::string_view> messages;
    std::size_t clashing = 0;
    for (const CsvMessage& message : list.messages) {
        if (message.offset != absent && message.outcome != CsvOutcome::failed) {
            auto const [at, first] =
                messages.try_emplace({message.partition, message.offset}, message.value);
            clashing += !first && at->second != message.value ? 1U : 0U;
        }
    }
    return clashing * 10 > list.messages.size();
}

/// Whether the offsets only number the lines from 1 on, as `nl` does.
bool numbers_lines(const CsvList& list) {
    std::int64_t line = 0;
    return !list.has_heading && !list.is_named && !list.has(CsvField::partition) &&
           !list.messages.empty() &&
           std::all_of(list.messages.begin(), list.messages.end(),
                       [&](const CsvMessage& message) { return message.offset == ++line; });
}

/// Whether both lists mostly name the same place for a message, as far as they name one.
bool agree(const CsvList& sent, const CsvList& received) {
    std::map<std::string_view, const CsvMessage*> messages;
    for (const CsvMessage& message : sent.messages) {
        messages.emplace(message.value, &message);
    }
    std::size_t equal = 0;
    std::size_t compared = 0;
    for (const CsvMessage& message : received.messages) {
        auto const found = messages.find(message.value);
        if (found == messages.end()) {
            continue;
        }
        const CsvMessage& other = *found->second;
        bool const offsets = other.offset != absent && message.offset != absent;
        bool const partitions = !other.partition.empty() && !message.partition.empty();
        bool const same = (!offsets || other.offset == message.offset) &&
                          (!partitions || other.partition == message.partition);
        compared += offsets || partitions ? 1U : 0U;
        equal += (offsets || partitions) && same ? 1U : 0U;
    }
    return equal * 2 >= compared;
}

void forget_places(CsvList& list) {
    list.ignores_places = true;
    std::replace(list.roles.begin(), list.roles.end(), CsvField::offset, CsvField::other);
    std::replace(list.roles.begin(), list.roles.end(), CsvField::partition, CsvField::other);
    for (CsvMessage& message : list.messages) {
        message.offset = absent;
        message.partition.clear();
    }
}

/// Takes an offset for an acknowledgement if the list has no answers, or none that `check` knows.
/// Returns the question about an answer that stands beside others.
std::optional<std::string> decide_answers(CsvList& sent) {
    auto const has = [&](CsvOutcome outcome) {
        return std::any_of(sent.messages.begin(), sent.messages.end(),
                           [&](const CsvMessage& message) { return message.outcome == outcome; });
    };
    bool const has_places = sent.has(CsvField::offset);
    bool const only_places = !sent.has(CsvField::answer) || !has(CsvOutcome::stored);
    bool const has_others =
        sent.has_questions || has(CsvOutcome::stored) || has(CsvOutcome::failed);
    if (!has_places && has(CsvOutcome::unknown) && has_others) {
        return sent.question;
    }
    std::set<std::size_t> successes;  // unknown answers that occur beside an offset above 0
    for (const CsvMessage& message : sent.messages) {
        if (message.outcome == CsvOutcome::unknown && message.offset > 0) {
            successes.insert(message.answer);
        }
    }
    for (CsvMessage& message : sent.messages) {
        // A duplicate may succeed without an offset, and Go clients report 0 for a failure.
        bool const offset_misleads =
            message.offset == (successes.contains(message.answer) ? absent : 0);
        if (message.outcome == CsvOutcome::unknown && offset_misleads &&
            (!only_places || sent.has_questions)) {
            message.acked = false;
            message.outcome = CsvOutcome::open;
        } else if (message.outcome == CsvOutcome::failed && message.offset == 0 &&
                   !successes.empty()) {
            message.offset = absent;
        } else if (has_places && (only_places || message.outcome == CsvOutcome::unknown)) {
            message.acked = message.offset != absent;
            message.outcome = message.acked ? CsvOutcome::stored : CsvOutcome::failed;
        }
    }
    return std::nullopt;
}

/// Whether numbers beside the messages may be answers instead of partitions: there are neither
/// headings nor offsets, and what was received does not show each of these partitions.
bool may_be_answers(const CsvList& sent, const CsvList& received) {
    if (sent.has_heading || !sent.has(CsvField::partition) || sent.has(CsvField::offset) ||
        sent.has(CsvField::answer)) {
        return false;
    }
    std::map<std::string_view, std::string_view> partitions;
    for (const CsvMessage& message : received.messages) {
        partitions.emplace(message.value, message.partition);
    }
    std::map<std::string_view, bool> is_shown;
    for (const CsvMessage& message : sent.messages) {
        auto const found = partitions.find(message.value);
        bool& shown = is_shown[message.partition];
        shown = shown || (found != partitions.end() && found->second == message.partition);
    }
    return is_shown.size() > 1 && std::any_of(is_shown.begin(), is_shown.end(),
                                              [](const auto& entry) { return !entry.second; });
}

bool has_whole_places(const CsvList& list) {
    return list.has(CsvField::partition) && list.has(CsvField::offset);
}

/// Drops numbers that are no offsets. Those that are named with their partition stay, since a
/// truncated log uses offsets again. Returns a question if several topics would do so, too.
std::optional<std::string> drop_false_places(CsvList& list, const CsvSheet& sheet,
                                             bool knows_topics, std::string_view option) {
    if (!has_whole_places(list) || (!list.is_named && !names_places(sheet))) {
        if (clashes(list) || numbers_lines(list)) {
            forget_places(list);
        }
    } else if (!list.is_named && !knows_topics && clashes(list)) {
        std::vector<std::string_view> names;
        std::ranges::transform(list.roles, std::back_inserter(names), csv_field_name);
        return fmt::format(
            "many offsets have several messages. If the lists have several topics, add a column "
            "`topic`. If they have one, records were overwritten: add --{}-columns={}",
            option, fmt::join(names, ","));
    }
    return std::nullopt;
}

/// Decides what the numbers and answers beside the messages mean. Returns a question if it cannot.
std::optional<std::string> decide_places(const CsvSheets& sheets, CsvLists& lists) {
    CsvList& sent = lists.sent;
    CsvList& received = lists.received;
    auto const has_topic = [](const CsvMessage& message) { return !message.topic.empty(); };
    bool const knows_topics = std::ranges::any_of(sent.messages, has_topic) ||
                              std::ranges::any_of(received.messages, has_topic);
    // An offset is an acknowledgement even if it is no place, for lack of its partition.
    bool const offsets_answer = sent.has(CsvField::offset) &&
                                (sent.is_named || has_heading_for(sheets.sent, CsvField::offset));
    if (offsets_answer) {
        decide_answers(sent);
    }
    separate_topics(lists);
    if (auto question = drop_false_places(sent, sheets.sent, knows_topics, "sent")) {
        return question;
    }
    if (auto question = drop_false_places(received, sheets.received,
                                          knows_topics || (sent.is_named && has_whole_places(sent)),
                                          "received")) {
        return question;
    }
    auto const is_guessed = [](const CsvList& list) { return !list.has_heading && !list.is_named; };
    if ((is_guessed(sent) || is_guessed(received)) && !agree(sent, received)) {
        forget_places(is_guessed(sent) ? sent : received);
    }
    for (const auto& [sheet, is_used, name] :
         {std::tuple{&sheets.sent, offsets_answer || !sent.ignores_places, "first"},
          std::tuple{&sheets.received, !received.ignores_places, "second"}}) {
        if (auto doubt = is_used ? doubt_offsets(*sheet, name) : std::nullopt) {
            return doubt;
        }
    }
    if (auto question = offsets_answer ? std::nullopt : decide_answers(sent)) {
        return question;
    }
    share_partitions(lists);
    return std::nullopt;
}

std::vector<std::string> all_folded(std::vector<std::string> lines) {
    std::transform(lines.begin(), lines.end(), lines.begin(), folded);
    return lines;
}

}  // namespace

bool CsvList::has(CsvField role) const {
    return std::find(roles.begin(), roles.end(), role) != roles.end();
}

std::string CsvList::in_words() const {
    std::vector<std::string_view> names;
    for (CsvField const role : roles) {
        names.push_back(csv_field_name(role));
    }
    return fmt::format(
        "{}{}", fmt::join(names, ", "),
        separator.empty() || roles.size() == 1 ? "" : fmt::format(" (separated by {})", separator));
}

tl::expected<CsvLists, std::string> read_lists(std::istream& sent, std::istream& received,
                                               const CsvColumns& columns, Alike alike) {
    auto const sent_lines = csv_lines(sent);
    auto const received_lines = csv_lines(received);
    if (auto const doubt = doubt_lines(sent_lines, received_lines)) {
        return tl::unexpected{*doubt};
    }
    auto const sheets = find_columns(sent_lines, received_lines, columns);
    if (!sheets) {
        auto const folded_sheets =
            find_columns(all_folded(sent_lines), all_folded(received_lines), columns);
        return tl::unexpected{
            why_nothing_is_common(sent_lines, received_lines, folded_sheets.has_value())};
    }
    if (sheets->may_be_offsets) {
        return tl::unexpected{std::string{
            "messages and offsets are both numbers here, and cannot be told apart. Name the "
            "columns, for example with --sent-columns value,answer --received-columns "
            "partition,offset,value"}};
    }
    constexpr std::size_t many = 6;
    for (const CsvSheet* const sheet : {&sheets->sent, &sheets->received}) {
        if (sheet->table.rows.size() == 1 && sheet->table.columns >= many) {
            return tl::unexpected{
                std::string{"one list has a single line with many cells: write one message per "
                            "line"}};
        }
    }
    if (!sheets->second_heading.empty()) {
        return tl::unexpected{fmt::format(
            "\"{}\" is a heading within a list: several lists with other columns are joined there. "
            "Give them the same columns",
            sheets->second_heading)};
    }
    if (auto const doubt = doubt_order(*sheets)) {
        return tl::unexpected{*doubt};
    }
    bool const is_guessed = columns.sent.empty() && columns.received.empty();
    if (auto const doubt = is_guessed ? doubt_message_column(*sheets) : std::nullopt) {
        return tl::unexpected{*doubt};
    }
    bool const keeps_empty =
        has_empty_records(sheets->sent) && sheets->received.column_of(CsvField::offset);
    CsvLists lists{.sent = list_of(sheets->sent, keeps_empty),
                   .received = list_of(sheets->received, keeps_empty),
                   .roles_with_offsets = sheets->roles_with_offsets};
    if (lists.sent.messages.empty()) {
        return tl::unexpected{std::string{"the first list has no messages"}};
    }
    if (auto const doubt = doubt_lists(lists); doubt && alike == Alike::doubtful) {
        return tl::unexpected{*doubt};
    }
    lists.note = note_on(lists);
    if (may_be_answers(lists.sent, lists.received)) {
        return tl::unexpected{std::string{
            "the numbers beside the messages of the first list may be partitions or answers. Name "
            "the columns: --sent-columns value,partition, or value,answer=0 if 0 means that the "
            "message was stored"}};
    }
    lists.sent.is_named = !columns.sent.empty();
    lists.received.is_named = !columns.received.empty();
    if (auto const question = decide_places(*sheets, lists)) {
        return tl::unexpected{*question};
    }
    return lists;
}

}  // namespace brokersim::reports
