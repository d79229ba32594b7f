// Looks at the headings of a list, and matches the topics of two lists.
#include "reports/csv_places.h"

#include "reports/csv_cells.h"
#include "reports/csv_headings.h"

#include <algorithm>
#include <functional>
#include <iterator>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

namespace brokersim::reports {

namespace {

/// The topic or the partition of a message.
using PlaceName = std::string CsvMessage::*;

std::set<std::string> names_in(const CsvList& list, PlaceName name) {
    std::set<std::string> names;
    for (const CsvMessage& message : list.messages) {
        names.insert(message.*name);
    }
    names.erase("");
    return names;
}

void forget_topics(CsvList& list) {
    for (CsvMessage& message : list.messages) {
        message.topic.clear();
    }
}

/// The places of equal payloads, which their lines in the other list take in turn.
class Turns {
public:
    void add(std::string_view place) { places_.push_back(place); }
    /// The last place also serves all further lines.
    std::string_view take() { return places_[std::min(taken_++, places_.size() - 1)]; }

private:
    std::vector<std::string_view> places_;
    std::size_t taken_ = 0;
};

/// An acknowledged message must have a record, and the others get what is left.
template <class Messages>
auto acked_first(Messages& messages) {
    std::vector<decltype(std::ref(messages.front()))> ordered(messages.begin(), messages.end());
    std::ranges::stable_partition(ordered, [](const CsvMessage& message) { return message.acked; });
    return ordered;
}

/// Gives each message that lacks this name the one that it has in the other list.
void take_over(CsvList& list, const CsvList& other, PlaceName name) {
    auto const lacks = [&](const CsvMessage& message) { return (message.*name).empty(); };
    if (std::none_of(list.messages.begin(), list.messages.end(), lacks)) {
        return;
    }
    // What else both lists know of a record tells equal payloads apart.
    using Key = std::tuple<std::string_view, std::string_view, std::int64_t>;
    bool const by_offset = list.has(CsvField::offset) && other.has(CsvField::offset);
    bool const by_partition = list.has(CsvField::partition) && other.has(CsvField::partition);
    auto const key_of = [&](const CsvMessage& message) {
        std::string_view const place = name == &CsvMessage::partition ? message.topic
                                       : by_partition ? std::string_view{message.partition}
                                                      : std::string_view{};
        return Key{message.value, place, by_offset ? message.offset : absent};
    };
    std::map<Key, Turns> by_key;
    auto const value_of = [&](const CsvMessage& message) {
        return Key{message.value,
                   name == &CsvMessage::partition ? message.topic : std::string_view{}, absent};
    };
    std::map<Key, Turns> by_value;
    // A record that was delivered again has only one turn.
    std::set<std::tuple<Key, std::string_view>> records;
    // Lines with an exact match come last for the others.
    std::set<Key> wanted;
    std::ranges::transform(list.messages, std::inserter(wanted, wanted.end()), key_of);
    auto offered = acked_first(other.messages);
    std::ranges::stable_partition(
        offered, [&](const CsvMessage& message) { return !wanted.contains(key_of(message)); });
    for (const CsvMessage& message : offered) {
        if (!lacks(message) &&
            (message.offset == absent ||
             records.emplace(Key{message.value, message.partition, message.offset}, message.topic)
                 .second)) {
            by_key[key_of(message)].add(message.*name);
            by_value[value_of(message)].add(message.*name);
        }
    }
    for (CsvMessage& message : acked_first(list.messages)) {
        if (!lacks(message)) {
            continue;
        }
        if (auto const same = by_key.find(key_of(message)); same != by_key.end()) {
            message.*name = same->second.take();
        } else if (auto const equal = by_value.find(value_of(message)); equal != by_value.end()) {
            message.*name = equal->second.take();
        }
    }
}

}  // namespace

bool has_heading_for(const CsvSheet& sheet, CsvField role) {
    return sheet.has_heading &&
           std::ranges::count(headings_in(sheet.table.rows.front()), std::optional{role}) > 0;
}

bool names_places(const CsvSheet& sheet) {
    return has_heading_for(sheet, CsvField::partition) && has_heading_for(sheet, CsvField::offset);
}

std::optional<std::size_t> topic_column(const CsvSheet& sheet) {
    for (std::size_t c = 0; sheet.has_heading && c < sheet.roles.size(); ++c) {
        if (sheet.roles[c] == CsvField::other && names_topic(sheet.table.rows.front()[c])) {
            return c;
        }
    }
    return std::nullopt;
}

bool has_empty_records(const CsvSheet& sheet) {
    std::optional<std::size_t> const offset = sheet.column_of(CsvField::offset);
    std::size_t const value = sheet.column_of(CsvField::value).value();
    return offset && std::any_of(sheet.table.rows.begin(), sheet.table.rows.end(),
                                 [&](const std::vector<std::string>& row) {
                                     return row[value].empty() && csv_number(row[*offset]);
                                 });
}

void separate_topics(CsvLists& lists) {
    std::set<std::string> const sent = names_in(lists.sent, &CsvMessage::topic);
    std::set<std::string> const received = names_in(lists.received, &CsvMessage::topic);
    if (sent.size() < 2 && received.size() < 2) {
        forget_topics(lists.sent);
        forget_topics(lists.received);
        return;
    }
    if (std::find_first_of(sent.begin(), sent.end(), received.begin(), received.end()) ==
        sent.end()) {
        forget_topics(received.size() > sent.size() ? lists.sent : lists.received);  // "p" of "p0"
    }
    take_over(lists.sent, lists.received, &CsvMessage::topic);
    take_over(lists.received, lists.sent, &CsvMessage::topic);
    bool const has_partitions =
        lists.sent.has(CsvField::partition) || lists.received.has(CsvField::partition);
    for (CsvList* const list : {&lists.sent, &lists.received}) {
        for (CsvMessage& message : list->messages) {
            if (!has_partitions) {
                message.partition = message.topic;
            } else if (!message.partition.empty()) {
                message.partition = message.topic + "/" + message.partition;
            }
        }
    }
}

void share_partitions(CsvLists& lists) {
    if (names_in(lists.received, &CsvMessage::partition).size() > 1) {
        take_over(lists.sent, lists.received, &CsvMessage::partition);
    }
    if (names_in(lists.sent, &CsvMessage::partition).size() > 1) {
        take_over(lists.received, lists.sent, &CsvMessage::partition);
    }
}

}  // namespace brokersim::reports
