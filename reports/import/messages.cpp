// Turns rows into messages, cross-checks their partitions and offsets, and fills in missing ones.
#include "reports/import/messages.h"

#include "reports/import/cells.h"
#include "reports/import/input_warnings.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <tuple>

namespace brokersim::reports::lists {
namespace {

constexpr std::string_view empty_payload = "(empty)";

OrMisfit<std::vector<std::int64_t>> offsets_of(const Table& table, const Reading& reading) {
    std::vector<std::int64_t> offsets;
    auto const column = reading.column_of(Role::offset);
    if (!column) {
        return offsets;
    }
    const auto& cells = table.columns[*column].cells;
    // "1.000" means 1000 in a column that also has "999", but 1 if all cells have three decimals.
    bool const has_decimals = std::ranges::all_of(
        cells, [](auto cell) { return cell.ends_with(".000") || is_placeholder(cell); });
    for (std::string_view cell : cells) {
        cell.remove_suffix(has_decimals && cell.ends_with(".000") ? 4 : 0);
        auto const number = formatted_number(cell);
        if (!number && !is_placeholder(cell)) {
            return misfit(table.lines[offsets.size()],
                          fmt::format("{} in column {} is no offset: write whole numbers up to {}",
                                      cited(cell), *column + 1, offset_max));
        }
        offsets.push_back(unless_negative(number.value_or(-1)));
    }
    return offsets;
}

OrMisfit<List> list_of(const Table& table, const Reading& reading, Side side, Lists& lists) {
    auto const offsets = offsets_of(table, reading);
    if (!offsets) {
        return tl::unexpected{offsets.error()};
    }
    std::vector<Answer> answers;
    if (side == Side::sent) {
        lists.answers = read_answers(table, reading, *offsets);
        answers = std::move(lists.answers.by_row);
    }
    List list{.reading = reading,
              .has_offsets = reading.has(Role::offset),
              .has_partitions = reading.has(Role::partition),
              .is_unfinished = table.is_unfinished};
    auto const cell = [&table](std::optional<std::size_t> column, std::size_t row) {
        return column ? table.columns[*column].cells[row] : std::string_view{};
    };
    auto const values = reading.column_of(Role::value);
    auto const topics = reading.column_of(Role::topic);
    auto const partitions = reading.column_of(Role::partition);
    // Recognise the output of SQL's GROUP BY with a count column. A count above 1 adds just one
    // extra copy, which is enough to report the duplicate.
    bool const has_counts = side == Side::received && table.columns.size() == 2 &&
                            is_in("count cnt times", table.columns[1 - *values].name);
    list.messages.reserve(table.lines.size());
    for (std::size_t row = 0; row < table.lines.size(); ++row) {
        auto const place = partitions ? partition_cell(cell(partitions, row)) : PartitionCell{};
        if (!place) {
            return misfit(table.lines[row], cited(cell(partitions, row)) + " is no partition");
        }
        std::string_view value = cell(values, row);
        // A row without a payload is an empty message if it has an offset, or if its payload cell
        // exists and another cell is filled.
        if (value.empty() &&
            ((!offsets->empty() && (*offsets)[row] != absent) ||
             (value.data() != nullptr && std::ranges::any_of(table.columns, [&](const Column& one) {
                  return !one.cells[row].empty();
              })))) {
            value = empty_payload;
        }
        std::string_view const topic = topics ? cell(topics, row) : place->topic;
        list.messages.push_back({value.empty() ? no_value : lists.names.value(value),
                                 topic.empty() ? 0 : lists.topics.intern(topic), place->number,
                                 answers.empty() ? Answer::stored : answers[row],
                                 offsets->empty() ? absent : (*offsets)[row]});
        if (has_counts && plain_number(cell(1 - *values, row)) > 1) {
            list.messages.push_back(list.messages.back());
        }
    }
    return list;
}

/// Keeps rows with an empty payload as messages (tombstones) if the sent list has such rows and the
/// received list has more than one column. Otherwise they cannot be told from blank lines, and are
/// removed.
void resolve_empty_rows(Lists& lists) {
    ValueId const empty = lists.names.value(empty_payload);
    auto const was_sent = [&](ValueId value) {
        return std::ranges::count(lists.sent.messages, value, &Message::value) > 0;
    };
    bool const has_empty = was_sent(empty) || was_sent(no_value);
    for (std::string_view const word : {"null", "NULL", "None"}) {  // as tools print a tombstone
        ValueId const tombstone = lists.names.value(word);
        if (has_empty && !was_sent(tombstone)) {
            for (Message& message : lists.received.messages) {
                message.value = message.value == tombstone ? empty : message.value;
            }
        }
    }
    bool const keeps = lists.received.reading.columns.size() > 1 && was_sent(empty);
    for (List* const list : {&lists.sent, &lists.received}) {
        list->empty_rows = std::erase_if(list->messages, [&](const Message& one) {
            return one.value == no_value || (one.value == empty && !keeps);
        });
    }
}

/// Whether over a tenth of the messages share their position with another message. A truncated log
/// causes that, but so do numbers that are not offsets, and several unnamed topics or partitions.
bool has_clashes(const List& list, const std::vector<std::uint32_t>& times_sent) {
    std::vector<std::tuple<std::int64_t, std::int32_t, TextId, ValueId>> places;
    places.reserve(list.has_offsets ? list.messages.size() : 0);
    for (const Message& message : list.messages) {
        if (message.offset != absent && message.answer == Answer::stored) {
            places.emplace_back(message.offset, message.partition, message.topic, message.value);
        }
    }
    std::ranges::sort(places);
    std::size_t clashes = 0;
    for (std::size_t i = 1; i < places.size(); ++i) {
        auto other = places[i - 1];
        std::get<3>(other) = std::get<3>(places[i]);
        // Without partitions, equal payloads at the same offset of two partitions look like one
        // redelivered record.
        bool const may_differ = places[i - 1] != places[i] ||
                                (!list.has_partitions && times_sent[std::get<3>(other)] > 1);
        clashes += other == places[i] && may_differ ? 1U : 0U;
    }
    return 10 * clashes > list.messages.size();
}

/// For the messages that were sent once: the number with the same position in both lists, minus the
/// number with different positions.
std::ptrdiff_t agreement(const Lists& lists) {
    std::vector<const Message*> sent(lists.names.value_count());
    Message const repeated;  // stands for a message that was not sent exactly once
    for (const Message& message : lists.sent.messages) {
        sent[message.value] = sent[message.value] == nullptr ? &message : &repeated;
    }
    std::ptrdiff_t balance = 0;
    for (const Message& one : lists.received.messages) {
        const Message& other = sent[one.value] == nullptr ? repeated : *sent[one.value];
        bool const has_offsets = one.offset != absent && other.offset != absent;
        bool const has_partitions = one.partition >= 0 && other.partition >= 0;
        bool const differs = (has_offsets && one.offset != other.offset) ||
                             (has_partitions && one.partition != other.partition);
        balance += differs ? -1 : has_offsets || has_partitions ? 1 : 0;
    }
    return balance;
}

void drop_positions(List& list) {
    list.ignores_positions = list.has_offsets;
    list.has_offsets = list.has_partitions = false;
    // A missing offset still means a failed send if the column was named. If the column's role was
    // only guessed, the outcome of that send becomes unknown.
    bool const was_answer =
        list.reading.origin == Reading::Origin::cells && !list.reading.has(Role::answer);
    for (Message& message : list.messages) {
        message = {message.value, message.topic, -1,
                   was_answer && message.answer == Answer::failed ? Answer::open : message.answer};
    }
}

std::string ask_about_positions(const List& list, Side side, std::string_view what) {
    Reading without = list.reading;
    without.ignore(Role::partition);
    without.ignore(Role::offset);
    return fmt::format(
        "{}. If the lists have several topics, add a column `topic`. If the numbers are no places "
        "in one log, add {}. If they are, add {}",
        what, without.options(side), list.reading.options(side));
}

/// Checks that the partitions and offsets are plausible. Drops a single implausible column; returns
/// a question for the user about an implausible pair of columns.
std::optional<std::string> check_positions(Lists& lists) {
    bool const knows_topics = lists.topics.size() > 1;
    auto const is_specified = [](const List& list) {
        return list.reading.origin == Reading::Origin::option && list.has_offsets &&
               list.has_partitions;
    };
    auto const is_lone = [](const List& list) { return list.has_offsets != list.has_partitions; };
    std::array const sides{std::pair{&lists.sent, Side::sent},
                           std::pair{&lists.received, Side::received}};
    for (auto const& [list, side] : sides) {
        bool const is_guessed = list->reading.origin == Reading::Origin::cells;
        // Any column of small numbers looks like partitions, so keep guessed positions only if the
        // sent and received lists agree on them.
        if (is_guessed && (list->has_offsets || list->has_partitions) &&
            agreement(lists) < (list->has_offsets ? 0 : 1)) {
            const List& other = side == Side::sent ? lists.received : lists.sent;
            if (is_lone(*list)) {
                drop_positions(*list);
            } else if (!is_lone(other) || other.reading.origin != Reading::Origin::cells) {
                return ask_about_positions(*list, side,
                                           "the lists name other places for most messages");
            }
        }
    }
    std::vector<std::uint32_t> times_sent(lists.names.value_count());
    for (const Message& message : lists.sent.messages) {
        ++times_sent[message.value];
    }
    for (auto const& [list, side] : sides) {
        bool const is_trusted = !is_lone(*list) && (knows_topics || is_specified(lists.sent) ||
                                                    is_specified(lists.received));
        if (!is_trusted && has_clashes(*list, times_sent)) {
            if (!is_lone(*list)) {
                return ask_about_positions(*list, side, "many offsets have several messages");
            }
            drop_positions(*list);
        }
    }
    return std::nullopt;
}

/// Fills in `field` for each message of `list` that lacks it, from the same message in `other`.
/// Equal payloads are matched by offset first, then one to one, acknowledged messages first.
template <class Field>
void fill_from_other_list(List& list, const List& other, Field Message::* field, Field unknown) {
    std::vector<Message*> takers;
    for (Message& message : list.messages) {
        if (message.*field == unknown) {
            takers.push_back(&message);
        }
    }
    std::vector<const Message*> offers;
    for (std::size_t i = 0; !takers.empty() && i < other.messages.size(); ++i) {
        if (other.messages[i].*field != unknown) {
            offers.push_back(&other.messages[i]);
        }
    }
    std::ranges::stable_partition(takers, [](auto* one) { return one->answer == Answer::stored; });
    std::vector<bool> is_taken(other.messages.size());
    auto const taken = [&](const Message* offer) {
        return is_taken[static_cast<std::size_t>(offer - other.messages.data())];
    };
    enum class Round : std::uint8_t { by_offset, in_turn, again };
    for (Round const round : {Round::by_offset, Round::in_turn, Round::again}) {
        if (takers.empty() ||
            (round == Round::by_offset && !(list.has_offsets && other.has_offsets))) {
            continue;
        }
        auto const key_of = [&](const Message* one) {
            bool const by_partition =
                list.has_partitions && other.has_partitions && round != Round::again;
            std::int64_t const scope = std::is_same_v<Field, std::int32_t>
                                           ? std::int64_t{one->topic}
                                       : by_partition ? std::int64_t{one->partition}
                                                      : 0;
            return std::tuple{one->value, scope, round == Round::by_offset ? one->offset : 0};
        };
        std::ranges::sort(offers, {}, [&](const Message* one) {
            return std::tuple{key_of(one), !taken(one), one->answer, one->*field, one->offset, one};
        });
        // A redelivered record is matched only once.
        offers.erase(std::ranges::unique(offers,
                                         [&](auto* a, auto* b) {
                                             return a->offset != absent && a->offset == b->offset &&
                                                    a->*field == b->*field &&
                                                    key_of(a) == key_of(b);
                                         })
                         .begin(),
                     offers.end());
        std::erase_if(takers, [&](Message* taker) {
            auto const equal = std::ranges::equal_range(offers, key_of(taker), {}, key_of);
            auto const next = std::ranges::partition_point(equal, taken);
            if (equal.empty() || (next == equal.end() && round == Round::in_turn)) {
                return false;
            }
            const Message* const offer = next == equal.end() ? equal.back() : *next;
            taken(offer) = true;
            taker->*field = offer->*field;
            return true;
        });
    }
}

/// Reconciles the topic names of both lists. Names are dropped if there is only one topic, and from
/// one list if the other shares none of them, such as a "p" parsed from "p0".
void share_topics(Lists& lists) {
    std::array<std::set<TextId>, 2> topics;
    for (std::size_t i = 0; i < topics.size(); ++i) {
        for (const Message& message : (i == 0 ? lists.sent : lists.received).messages) {
            topics[i].insert(message.topic);
        }
        topics[i].erase(0);
    }
    bool const is_single = topics[0].size() < 2 && topics[1].size() < 2;
    bool const is_shared =
        std::ranges::any_of(topics[0], [&](TextId one) { return topics[1].contains(one); });
    if (is_single && !is_shared && !topics[0].empty() && !topics[1].empty()) {
        lists.warning =
            fmt::format("the first list names the topic {}, the second {}; they are judged as one",
                        cited(lists.topics.text(*topics[0].begin())),
                        cited(lists.topics.text(*topics[1].begin())));
    }
    const List& poorer = topics[1].size() > topics[0].size() ? lists.sent : lists.received;
    for (List* const list : {&lists.sent, &lists.received}) {
        for (Message& message : list->messages) {
            message.topic = is_single || (!is_shared && list == &poorer) ? 0 : message.topic;
        }
    }
    if (!is_single) {
        fill_from_other_list(lists.sent, lists.received, &Message::topic, TextId{0});
        fill_from_other_list(lists.received, lists.sent, &Message::topic, TextId{0});
    }
}

}  // namespace

tl::expected<Lists, Question> read_messages(const Source& sent, const Source& received,
                                            const ReadingPair& pair) {
    Lists lists;
    lists.topics.intern("");
    for (auto const& [source, reading, list, side] :
         {std::tuple{&sent, &pair.sent, &lists.sent, Side::sent},
          std::tuple{&received, &pair.received, &lists.received, Side::received}}) {
        auto table = reading->format.read(source->text);
        auto read = table ? list_of(*table, *reading, side, lists) : tl::unexpected{table.error()};
        if (!read) {
            return tl::unexpected{
                Question{in_words(read.error(), reading->format, side), Question::Kind::misfit}};
        }
        *list = std::move(*read);
    }
    resolve_empty_rows(lists);
    share_topics(lists);
    if (auto question = check_positions(lists)) {
        return tl::unexpected{Question{std::move(*question)}};
    }
    fill_from_other_list(lists.sent, lists.received, &Message::partition, -1);
    fill_from_other_list(lists.received, lists.sent, &Message::partition, -1);
    return lists;
}

}  // namespace brokersim::reports::lists
