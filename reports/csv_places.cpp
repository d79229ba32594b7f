// Looks at the headings of a list, and matches the topics of two lists.
#include "reports/csv_places.h"

#include "reports/csv_cells.h"
#include "reports/csv_headings.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <tuple>

namespace brokersim::reports {

namespace {

using TopicNames = std::set<std::string>;

TopicNames topics_of(const CsvList& list) {
    TopicNames topics;
    for (const CsvMessage& message : list.messages) {
        topics.insert(message.topic);
    }
    return topics;
}

/// Gives each message its topic in the other list, or "?" if it is not there.
void take_topics(CsvList& list, const CsvList& other) {
    using Record = std::tuple<std::string_view, std::string_view, std::int64_t>;
    std::map<Record, std::string_view> by_record;  // tells equal payloads apart
    std::map<std::string_view, std::string_view> by_value;
    for (const CsvMessage& message : other.messages) {
        by_record.emplace(Record{message.value, message.partition, message.offset}, message.topic);
        by_value.emplace(message.value, message.topic);
    }
    for (CsvMessage& message : list.messages) {
        auto const record = by_record.find({message.value, message.partition, message.offset});
        auto const value = by_value.find(message.value);
        message.topic = record != by_record.end() ? record->second
                        : value != by_value.end() ? value->second
                                                  : "?";
    }
}

}  // namespace

bool names_places(const CsvSheet& sheet) {
    if (!sheet.has_heading) {
        return false;
    }
    auto const named = headings_in(sheet.table.rows.front());
    return std::count(named.begin(), named.end(), CsvField::partition) > 0 &&
           std::count(named.begin(), named.end(), CsvField::offset) > 0;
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
    TopicNames const sent = topics_of(lists.sent);
    TopicNames const received = topics_of(lists.received);
    if (sent.size() < 2 && received.size() < 2) {
        return;
    }
    bool const share_one = std::any_of(sent.begin(), sent.end(), [&](const std::string& topic) {
        return !topic.empty() && received.contains(topic);
    });
    if (!share_one && received.size() > sent.size()) {
        take_topics(lists.sent, lists.received);
    } else if (!share_one) {
        take_topics(lists.received, lists.sent);
    }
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

}  // namespace brokersim::reports
