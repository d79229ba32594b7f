// Looks for what could make a verdict wrong, and words the question with its commands.
#include "reports/import/questions.h"

#include "files/alike.h"
#include "files/escape.h"
#include "files/installation.h"
#include "reports/import/cells.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace brokersim::reports::lists {
namespace {

using Values = std::vector<std::string>;
using Mistake = std::optional<std::string>;

/// The messages of `list` that `other` lacks, in their order.
Values only_in(const List& list, const List& other, const Names& names) {
    std::vector<const Message*> known = by_value(other, names);
    Values values;
    for (const Message& message : list.messages) {
        if (std::exchange(known[message.value], &message) == nullptr) {
            values.push_back(names.value_text(message.value));
        }
    }
    return values;
}

/// Finds a first or last line that is unlike the messages: a heading, a total or a remark.
Mistake find_stray_line(const Lists& lists, const Values& only, Side side) {
    const List& list = side == Side::sent ? lists.sent : lists.received;
    static const Pattern digit{"\\d"};
    static const Pattern sum{"(?i)total|sum|count|rows|lines|records|messages|gesamt"};
    auto const text = [&](const Message& one) { return lists.names.value_text(one.value); };
    for (int end = 0; end < 2 && list.messages.size() > 1 && !only.empty(); ++end) {
        bool const is_first = end == 0;
        const Message& message = is_first ? list.messages.front() : list.messages.back();
        std::string const line = text(message);
        if (line != (is_first ? only.front() : only.back()) || message.offset != absent ||
            (side == Side::sent && list.reading.columns.size() > 1 &&
             (is_first || message.answer == Answer::stored))) {
            continue;
        }
        bool const is_unlike = !digit.is_in(line) && list.messages.size() > 2 &&
                               std::ranges::all_of(list.messages, [&](auto& one) {
                                   return &one == &message || digit.is_in(text(one));
                               });
        bool const is_sum = sum.is_in(line) &&
                            line.find(std::to_string(list.messages.size() - 1)) != line.npos &&
                            !sum.is_in(text(list.messages.front()));
        if (is_unlike || (is_first ? role_of_name(line).has_value() : is_sum) ||
            (side == Side::received && list.has_offsets)) {
            return fmt::format(
                "{} in the {} line of the {} list: is it a heading, a sum or a remark? Then remove "
                "it",
                cited(line), is_first ? "first" : "last", side == Side::sent ? "first" : "second");
        }
    }
    return std::nullopt;
}

/// Finds a message in `parts` whose first cell begins one in `wholes`, up to a separator.
Mistake find_cut_message(const Values& parts, Values wholes) {
    std::ranges::sort(wholes);
    for (const std::string& line : parts) {
        std::string const part = line.substr(0, line.find_first_of(line[0] == '{' ? "" : "\t,;|"));
        auto const whole = std::ranges::upper_bound(wholes, part);
        if (whole != wholes.end() && whole->starts_with(part) &&
            whole->find_first_of(" \t\n,;|", part.size()) == part.size()) {
            return fmt::format(
                "one list has {}, the other {}: if the lines have columns, name them",
                cited(*whole), cited(line));
        }
    }
    return std::nullopt;
}

/// A program that saves a list alters a message far more often than a cluster does.
Mistake find_input_mistake(const Lists& lists) {
    Values const sent = only_in(lists.sent, lists.received, lists.names);
    Values const received = only_in(lists.received, lists.sent, lists.names);
    Mistake mistake = find_cut_message(sent, received);
    mistake = mistake ? mistake : find_cut_message(received, sent);
    if (auto const alike =
            find_alike({sent.begin(), sent.end()}, {received.begin(), received.end()})) {
        mistake = fmt::format(
            "{} was sent, and {} was received. They are only similar: most likely a program "
            "changed the code page, case, accents, blanks, quotes or zeros, rounded a number or "
            "made a date in one of the lists",
            cited(alike->first), cited(alike->second));
    }
    for (Side const side : {Side::sent, Side::received}) {
        mistake = mistake || lists.received.messages.empty()
                      ? mistake
                      : find_stray_line(lists, side == Side::sent ? sent : received, side);
    }
    return mistake;
}

Question about_answer(const Lists& lists, const Message& message, std::size_t column) {
    std::string_view const cell = lists.sent.table->columns[column].cells[message.row];
    Reading with = lists.sent.reading.without({Role::answer});
    with.columns[column].role = Role::answer;
    with.success_words = {as_option_word(cell)};
    Reading other = with;
    other.success_words = {"WORD"};
    return {
        fmt::format("{} in line {} of the first list: did the broker store this message?",
                    cited(cell), lists.sent.table->lines[message.row]),
        {{"if it did", with, lists.received.reading},
         {"if not, with the answer that means stored for WORD", other, lists.received.reading},
         {"if that column has no answers", with.without({Role::answer}), lists.received.reading}}};
}

/// The column that makes up most of the other list's text. The others get the roles of their names.
Reading suggestion(std::string_view text, std::string_view other, ListArgument list) {
    constexpr std::size_t bytes_max = 1 << 18;
    constexpr std::size_t rows_max = 20;
    text = text.size() <= bytes_max ? text : text.substr(0, text.rfind('\n', bytes_max));
    Reading best{"lines", {{Role::value}}};
    std::size_t most = 0;
    for (const char* const name : {"named", "", "json", "table", "logfmt", "csv"}) {
        list.format = name == std::string_view{"named"} ? list.format : FormatOption{name};
        for (const auto& [format, table, source] : parse_list(text, list)) {
            for (std::size_t column = 0; table && column < table->columns.size(); ++column) {
                auto const first = std::span{table->columns[column].cells}.first(
                    std::min(table->lines.size(), rows_max));
                std::size_t bytes = 0;
                for (std::string_view const cell : std::set(first.begin(), first.end())) {
                    bytes += other.substr(0, bytes_max).find(cell) == other.npos ? 0 : cell.size();
                }
                if (bytes > std::exchange(most, std::max(most, bytes))) {
                    best = {format};
                    for (const Column& each : table->columns) {
                        bool const is_success = word_of(each.cells[0]) == Word::stored;
                        best.columns.push_back({role_of_name(each.name).value_or(
                                                    is_success ? Role::answer : Role::other),
                                                each.name});
                    }
                    best = best.without({Role::value, Role::id});
                    best.columns[column].role = Role::value;
                }
            }
        }
    }
    return best;
}

}  // namespace

std::vector<const Message*> by_value(const List& list, const Names& names) {
    std::vector<const Message*> first(names.value_count());
    for (const Message& message : list.messages) {
        first[message.value] = first[message.value] == nullptr ? &message : first[message.value];
    }
    return first;
}

std::optional<Question> question_before(const Lists& lists, const Assumptions& known) {
    const List& sent = lists.sent;
    const List& received = lists.received;
    if (sent.messages.empty()) {
        return Question{"the first list has no messages"};
    }
    std::vector<const Message*> const read = by_value(received, lists.names);
    auto const is_read = [&](const Message& one) { return read[one.value] != nullptr; };
    bool const is_dump = received.reading.format == "dump-log";
    auto const mistake = known.is_as_written ? std::nullopt : find_input_mistake(lists);
    // Lines of another format may equal a message by chance.
    auto const common = std::ranges::count_if(sent.messages, is_read);
    auto const lines = std::ssize(received.messages);
    if (lines > 0 && 4 * common < (received.reading.format == "lines" ? lines : 1) &&
        !(sent.reading.is_named && received.reading.is_named)) {
        return Question{
            .text = fmt::format(
                "read with {} {}, the lists have {}no message in common{}{}",
                sent.reading.options(Side::sent), received.reading.options(Side::received),
                common > 0 ? "almost " : "", mistake ? "; " : "", mistake.value_or("")),
            .asks_formats = true};
    }
    if (received.reading.has(Role::answer) && !is_dump && !sent.reading.is_named) {
        return Question{
            "the second list has answers, which no consumer gets. The list of what was sent comes "
            "first",
            {{"if they are part of the messages", sent.reading.without({Role::answer}),
              received.reading.without({Role::answer})},
             {"if the first list has the broker's answers", sent.reading,
              received.reading.without({Role::answer})}}};
    }
    if (mistake) {
        return Question{*mistake +
                        ". If the lists are as the clients wrote them, add --as-written"};
    }
    if (known.is_read_committed &&
        (is_dump ? received.table->is_unfinished
                 : sent.reading.format == "dump-log" && sent.table->is_unfinished)) {
        return Question{
            "the dump ends inside a transaction: dump the later segments too, once it has ended"};
    }
    // An unclear answer beside a received message matters only if it may mean an abort.
    bool const has_acks = std::ranges::count(sent.messages, Answer::stored, &Message::answer) > 0;
    bool const has_answers = sent.reading.has(Role::answer) || sent.has_offsets;
    static const Pattern failure{
        R"((?i)(^|[\s,;|:=\[(])-1\b|null|none|error|exception|fail|timed? ?out|refus|abort)"};
    bool const are_lines = sent.reading.format == "lines" && received.reading.format == "lines";
    for (const Message& message : sent.messages) {
        if (std::string_view const line = sent.table->columns[0].cells[message.row];
            are_lines && known.is_complete && !sent.reading.is_named && !is_read(message) &&
            failure.is_in(line)) {
            return Question{cited(line) +
                                " is missing, and may tell of a failed send. If the lines have "
                                "columns, name them",
                            {{"if each line is one message", sent.reading, received.reading}}};
        }
        if (message.answer == Answer::unclear &&
            (!is_read(message) || known.is_read_committed || !has_acks)) {
            return about_answer(lists, message, *sent.reading.column_of(Role::answer));
        }
        for (std::size_t i = 0; i < sent.reading.columns.size(); ++i) {
            const auto& [role, name] = sent.reading.columns[i];
            Word const word = role == Role::other && !sent.reading.is_named
                                  ? word_of(sent.table->columns[i].cells[message.row])
                                  : Word::unknown;
            bool const matters = word == Word::aborted || (!has_answers && !is_read(message));
            if (matters && word != Word::unknown && word != Word::stored &&
                message.answer == Answer::stored && !role_of_name(name)) {
                return about_answer(lists, message, i);  // a column without a role may have them
            }
        }
    }
    return std::nullopt;
}

std::optional<Question> question_after(const Lists& lists, const ListVerdict& verdict,
                                       const Assumptions& known, std::ptrdiff_t aborted) {
    const Judgement& judgement = verdict.judgement;
    const Reading& sent = verdict.sent;
    const Reading& received = verdict.received;
    auto const are_many = [&](std::size_t count) {
        return count > 1 && 10 * count > verdict.sent_count;
    };
    // A truncated log gives an offset to two messages too, but it loses one of them.
    std::size_t const shared = judgement.count(Code::inconsistent_offset) +
                               (received.has(Role::partition) ? 0 : verdict.redelivered);
    if (!known.is_as_written && judgement.verdict == Verdict::fail &&
        (are_many(judgement.count(Code::ack_offset_mismatch)) ||
         (are_many(shared) && shared > judgement.count(Code::lost_acked)))) {
        auto const places = {Role::partition, Role::offset};
        return Question{
            "many offsets do not fit their messages. A list may have the base offset of each "
            "batch, swap two columns, or lack its topics or partitions. If the offsets are right, "
            "add --as-written",
            {{"to judge without those of the first list", sent.without(places), received},
             {"to judge without any", sent.without(places), received.without(places)}}};
    }
    if (judgement.verdict == Verdict::pass && aborted > 0 && !known.is_read_committed) {
        return Question{
            .text = fmt::format(
                "{} messages were aborted with their transactions, and the lists do not say "
                "whether the consumer may get them. Read the topic with "
                "isolation.level=read_committed, and add --read-committed: each aborted "
                "message that was received is then an ABORTED_READ",
                aborted),
            .is_about_transactions = true};
    }
    if (lists.sent.reading.format == "verifiable" && lists.sent.table->is_unfinished &&
        !judgement.anomalies.empty() &&
        judgement.anomalies.size() == judgement.count(Code::phantom)) {
        return Question{fmt::format(
            "the producer did not shut down, so its list lacks the messages that were in flight. "
            "{} received messages may be these. Remove them, or stop the producer with SIGTERM",
            judgement.anomalies.size())};
    }
    return std::nullopt;
}

std::string choices_text(const ListCheck& check, Question question, std::string_view sent,
                         std::string_view received) {
    constexpr int shown_lines = 3;
    if (question.asks_formats) {
        auto const roles = {Role::topic, Role::partition, Role::offset, Role::answer};
        Reading const first = suggestion(sent, received, check.sent);
        Reading const second = suggestion(received, sent, check.received).without({Role::answer});
        question.choices.push_back({"to compare only the messages, and take all as acknowledged",
                                    first.without(roles), second.without(roles)});
        if (std::ranges::any_of(roles,
                                [&](Role role) { return first.has(role) || second.has(role); })) {
            question.choices.push_back(
                {"if these columns are the broker's, and no part of the messages", first, second});
        }
    }
    if (question.choices.empty()) {
        return "";
    }
    std::string text;
    for (auto const& [list, path] :
         {std::pair{sent, &check.sent.path}, {received, &check.received.path}}) {
        text += fmt::format("\n{} begins:", visible(*path));
        Lines lines{list};
        for (int i = 0; i < shown_lines && lines.next(); ++i) {
            text += "\n  | " + visible_excerpt(lines.text());
        }
    }
    const Assumptions& known = check.known;
    for (const Question::Choice& choice : question.choices) {
        text += fmt::format(
            "\n{}:\n    {} check --csv {} {}{}{}{}{}{} {} {}", choice.when, program_call(),
            shell_quoted(check.sent.path), shell_quoted(check.received.path),
            known.is_complete ? " --complete" : "", known.is_idempotent ? " --idempotent" : "",
            known.is_compacted ? " --compacted" : "", known.is_as_written ? " --as-written" : "",
            known.is_read_committed ? " --read-committed" : "", choice.sent.options(Side::sent),
            choice.received.options(Side::received));
    }
    return text + (question.asks_formats
                       ? "\nA log in prose takes a pattern, such as --sent-format 'regex:offset "
                         "(?P<offset>\\d+) value (?P<value>.*)'"
                       : "");
}

}  // namespace brokersim::reports::lists
