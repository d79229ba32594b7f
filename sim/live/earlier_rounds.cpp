// Compares two final reads of one topic.
#include "sim/live/earlier_rounds.h"

#include <fmt/core.h>

#include <algorithm>
#include <iterator>
#include <optional>
#include <tuple>
#include <utility>

namespace brokersim {
namespace {

using FinalRecords = std::vector<FinalLog::Record>;

bool is_before(const FinalLog::Record& a, const FinalLog::Record& b) {
    return std::tie(a.message, a.offset) < std::tie(b.message, b.offset);
}

/// The records of `first` that `second` lacks. Requires: both are sorted by is_before().
FinalRecords only_in_first(const FinalRecords& first, const FinalRecords& second) {
    FinalRecords rest;
    std::ranges::set_difference(first, second, std::back_inserter(rest), is_before);
    return rest;
}

std::size_t copies_in(const FinalRecords& sorted, const MessageIdentity& message) {
    return std::ranges::equal_range(sorted, message, {}, &FinalLog::Record::message).size();
}

}  // namespace

void EarlierRounds::add(const RunConfig& round, FinalLogs logs) {
    producers_[round.run_id] = round.producers;
    for (auto& [partition, log] : logs) {
        std::ranges::sort(log.records, is_before);
        logs_[partition] = std::move(log);
    }
}

bool EarlierRounds::wrote(broker::ByteSpan value) const {
    std::optional<MessageIdentity> const identity =
        producers_.empty() ? std::nullopt : read_payload(value);
    return identity && wrote(*identity);
}

bool EarlierRounds::is_idempotent(const MessageIdentity& message) const {
    auto const round = producers_.find(message.run);
    if (round == producers_.end() || message.client - 1 >= round->second.size()) {
        return false;
    }
    const ProducerConfig& producer = round->second[message.client - 1];
    return producer.idempotent && producer.acks == ProducerAcks::all;
}

bool EarlierRounds::was_read(const MessageIdentity& message) const {
    return producers_.contains(message.run) && std::ranges::any_of(logs_, [&](const auto& log) {
               return copies_in(log.second.records, message) > 0;
           });
}

void EarlierRounds::compare(const FinalLogs& logs, Violations& violations) const {
    FinalLog const unread;
    for (const auto& [partition, now] : logs) {
        auto const found = logs_.find(partition);
        const FinalLog& before = found == logs_.end() ? unread : found->second;
        auto const report = [&](const char* rule, const FinalRecords& wrong, const char* verb) {
            if (!wrong.empty()) {
                violations.add(rule, 0, [&] {
                    return fmt::format(
                        "{} has {} {} records that an earlier round read, the first at offset {}",
                        partition, verb, wrong.size(),
                        std::ranges::min(wrong, {}, &FinalLog::Record::offset).offset);
                });
            }
        };
        FinalRecords records = now.records;
        std::ranges::sort(records, is_before);

        FinalRecords lost = only_in_first(before.records, records);
        std::erase_if(lost, [&](const auto& record) { return record.offset < now.start; });
        report("B2", lost, "lost or moved");

        FinalRecords copies;
        FinalRecords strays;
        for (const FinalLog::Record& record : only_in_first(records, before.records)) {
            std::size_t const read = copies_in(before.records, record.message);
            if (read == 0 && was_read(record.message)) {
                strays.push_back(record);
            } else if (read > 0 && is_idempotent(record.message) &&
                       copies_in(records, record.message) > read) {
                copies.push_back(record);
            }
        }
        report("B4", copies, "duplicated");
        report("B4", strays, "gained from other partitions");
    }
}

std::int64_t EarlierRounds::deleted(const FinalLogs& logs) const {
    std::int64_t count = 0;
    for (const auto& [partition, before] : logs_) {
        if (auto const now = logs.find(partition); now != logs.end()) {
            count += std::ranges::count_if(before.records, [&](const auto& record) {
                return record.offset < now->second.start;
            });
        }
    }
    return count;
}

std::int64_t EarlierRounds::deleted_offsets(const FinalLogs& logs) const {
    std::int64_t count = 0;
    for (const auto& [partition, now] : logs) {
        auto const before = logs_.find(partition);
        std::int64_t const start = before == logs_.end() ? 0 : before->second.start;
        count += std::max<std::int64_t>(now.start - start, 0);
    }
    return count;
}

}  // namespace brokersim
