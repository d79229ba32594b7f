// Turns rows into messages, and fills in the topics and partitions that only one list has.
#include "reports/import/messages.h"

#include "reports/import/cells.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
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

OrMisfit<void> fill(List& list, Side side, Lists& lists) {
    const Table& table = *list.table;
    const Reading& reading = list.reading;
    auto const offsets = offsets_of(table, reading);
    if (!offsets) {
        return std::unexpected{offsets.error()};
    }
    std::vector<Answer> const answers = read_answers(table, reading, *offsets);
    list.has_offsets = reading.has(Role::offset);
    list.has_partitions = reading.has(Role::partition);
    auto const cell = [&table](std::optional<std::size_t> column, std::size_t row) {
        return column ? table.columns[*column].cells[row] : std::string_view{};
    };
    auto const values = reading.column_of(Role::value);
    auto const topics = reading.column_of(Role::topic);
    auto const partitions = reading.column_of(Role::partition);
    // The output of SQL's GROUP BY. One extra copy is enough to report a duplicate.
    bool const has_counts = side == Side::received && table.columns.size() == 2 &&
                            Pattern{"count|cnt|times"}.is(table.columns[1 - *values].name);
    list.messages.reserve(table.lines.size());
    for (std::uint32_t row = 0; row < table.lines.size(); ++row) {
        auto const place = partitions ? partition_cell(cell(partitions, row)) : PartitionCell{};
        std::string_view value = cell(values, row);
        if (!place || value.data() == nullptr) {
            return misfit(
                table.lines[row],
                place ? "it names no message" : cited(cell(partitions, row)) + " is no partition");
        }
        if (value.empty() && std::ranges::any_of(table.columns, [&](auto& one) {
                return !one.cells[row].empty();
            })) {
            value = empty_payload;
        }
        std::string_view const topic = topics ? cell(topics, row) : place->topic;
        list.messages.push_back({value.empty() ? no_value : lists.names.value(value),
                                 topic.empty() ? 0 : lists.topics.intern(topic), place->number,
                                 answers[row], offsets->empty() ? absent : (*offsets)[row], row});
        if (has_counts && plain_number(cell(1 - *values, row)) > 1) {
            list.messages.push_back(list.messages.back());
        }
    }
    return {};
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
        std::erase_if(list->messages, [&](const Message& one) {
            return one.value == no_value || (one.value == empty && !keeps);
        });
    }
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
        lists.warnings.push_back(
            fmt::format("the first list names the topic {}, the second {}; they are judged as one",
                        cited(lists.topics.text(*topics[0].begin())),
                        cited(lists.topics.text(*topics[1].begin()))));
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

std::expected<Lists, Question> read_messages(List sent, List received) {
    Lists lists{.sent = std::move(sent), .received = std::move(received)};
    lists.topics.intern("");
    for (Side const side : {Side::sent, Side::received}) {
        if (auto const filled = fill(side == Side::sent ? lists.sent : lists.received, side, lists);
            !filled) {
            return std::unexpected{Question{
                fmt::format("line {} of the {} list: {}", filled.error().line,
                            side == Side::sent ? "first" : "second", filled.error().text)}};
        }
    }
    lists.warnings = {lists.sent.table->remark, lists.received.table->remark,
                      lists.received.messages.empty()
                          ? "the second list has no messages: has its reader failed?"
                          : ""};
    std::erase(lists.warnings, "");
    resolve_empty_rows(lists);
    share_topics(lists);
    fill_from_other_list(lists.sent, lists.received, &Message::partition, -1);
    fill_from_other_list(lists.received, lists.sent, &Message::partition, -1);
    return lists;
}

}  // namespace brokersim::reports::lists
