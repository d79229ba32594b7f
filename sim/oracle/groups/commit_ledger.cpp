// Compares each fetched offset with the writes of its group and partition, newest first.
#include "sim/oracle/groups/commit_ledger.h"

#include "sim/clients/request_parts.h"

#include <fmt/core.h>

#include <algorithm>
#include <ranges>

namespace brokersim {

namespace protocol = broker::protocol;
using protocol::KafkaError;

KafkaError part_error(const broker::Topics& topics, std::string_view topic,
                      const protocol::CommittedPartition& part) {
    constexpr std::size_t metadata_max_bytes = 4096;
    if (!topics.find(topic, part.index)) {
        return KafkaError::unknown_topic_or_partition;
    }
    return part.metadata.value_or("").size() > metadata_max_bytes
               ? KafkaError::offset_metadata_too_large
               : KafkaError::none;
}

void CommitLedger::on_arrival(const GroupCall& call) {
    if (const auto* const commit = call.as<protocol::OffsetCommitRequest>()) {
        auto& partitions = groups_[std::string{commit->group}];
        for (const protocol::CommittedTopic& topic : commit->topics) {
            for (const protocol::CommittedPartition& part : topic.partitions) {
                if (part_error(topics_, topic.name, part) == KafkaError::none) {
                    partitions[*topics_.find(topic.name, part.index)][call.place] = {
                        Value{part.offset.value(), part.leader_epoch,
                              std::string{part.metadata.value_or("")}},
                        call.connection};
                }
            }
        }
    } else if (const auto* const deletion = call.as<protocol::DeleteGroupsRequest>()) {
        for (std::string_view const group : deletion->groups) {
            for (const broker::PartitionInfo& info : topics_.partitions()) {
                groups_[std::string{group}][info.id][call.place] = {std::nullopt, call.connection};
            }
        }
    }
}

void CommitLedger::on_outcome(const GroupCall& call, std::string_view group, Outcome outcome,
                              std::uint64_t now) {
    if (outcome == Outcome::acknowledged && call.first_entry != LogIndex{} &&
        !model_[offsets_].committed.holds(call.first_entry, call.place.term)) {
        violations_.about(offsets_, call.first_entry).add("G3.early", call.node, [&] {
            return fmt::format("{} for group {} with success, though entry {} is not committed",
                               call.answered(), group, call.first_entry.value());
        });
    }
    for (auto& [partition, writes] : groups_[std::string{group}]) {
        auto const at = writes.find(call.place);
        if (at != writes.end() && outcome == Outcome::refused) {
            writes.erase(at);
        } else if (at != writes.end()) {
            at->second.confirmed_at = at->second.confirmed_at.value_or(now);
            at->second.is_acknowledged = true;
        }
    }
}

void CommitLedger::allow_expiry(std::string_view group, const LogPlace& place,
                                const std::function<bool(std::string_view)>& is_old) {
    for (auto& [partition, writes] : groups_[std::string{group}]) {
        for (auto at = writes.upper_bound(place); at != writes.begin();) {
            Write& write = (--at)->second;
            write.may_expire = write.may_expire || (write.value && is_old(write.value->metadata));
            if (write.confirmed_at) {
                break;
            }
        }
    }
}

void CommitLedger::on_loss() {
    for (auto& [group, partitions] : groups_) {
        for (auto& [partition, writes] : partitions) {
            for (auto& [place, write] : writes) {
                write.confirmed_at.reset();
                write.expired_at.reset();
            }
        }
    }
}

bool CommitLedger::has_offsets(std::string_view group, const LogPlace& place) const {
    auto const at = groups_.find(group);
    return at != groups_.end() && std::ranges::any_of(at->second, [&](const auto& partition) {
               auto const writes = std::ranges::subrange{partition.second.begin(),
                                                         partition.second.upper_bound(place)} |
                                   std::views::reverse | std::views::values;
               auto const last = std::ranges::find_if(writes, [](const Write& write) {
                   return write.confirmed_at || write.may_be_none();
               });
               return last != writes.end() && !(*last).may_be_none();
           });
}

bool CommitLedger::has_offsets_at(std::string_view group, const LogPlace& place) const {
    auto const at = groups_.find(group);
    return at != groups_.end() && std::ranges::any_of(at->second, [&](const auto& partition) {
               auto const next = partition.second.lower_bound(place);
               if (next == partition.second.begin()) {
                   return false;
               }
               const auto& [before, write] = *std::prev(next);
               return before.term == place.term && !write.may_be_none() && write.confirmed_at;
           });
}

void CommitLedger::on_fetched(const GroupCall& call, const protocol::OffsetFetchResponse& response,
                              std::uint64_t now) {
    const auto& fetch = std::get<protocol::OffsetFetchRequest>(call.request);
    auto const is_current = [&](const auto& view) { return view->term >= call.committed_term; };
    if (std::ranges::none_of(call.views, is_current)) {
        violations_.add("G3.deposed", call.node, [&] {
            return fmt::format("{} with the offsets of group {}, though term {} had begun",
                               call.answered(), fetch.group, call.committed_term.value());
        });
    }
    for (const broker::PartitionInfo& info : topics_.partitions()) {
        const auto* const shown = part_about(&response, topics_, info.id.value());
        std::string_view const name = topics_.topic_of(info.id).name;
        auto const names_it = [&](const protocol::PartitionsOfTopic& topic) {
            return topic.name == name && std::ranges::count(topic.partitions, info.index) > 0;
        };
        if (shown != nullptr || !fetch.topics || std::ranges::any_of(*fetch.topics, names_it)) {
            check(call, info.id, shown != nullptr ? *shown : protocol::FetchedOffset{}, now);
        }
    }
}

void CommitLedger::check(const GroupCall& call, PartitionId partition,
                         const protocol::FetchedOffset& shown, std::uint64_t now) {
    constexpr std::int16_t version_of_epochs = 5;
    bool const shows_none = shown.offset.value() < 0;
    auto const is_shown = [&](const Write& write) {
        if (!write.value || shows_none) {
            return write.may_be_none() && shows_none;
        }
        return write.value->offset == shown.offset.value() &&
               write.value->metadata == shown.metadata &&
               (call.header.api_version < version_of_epochs ||
                write.value->epoch == shown.leader_epoch);
    };
    Writes& writes = groups_[std::string{call.group()}][partition];
    Write* oldest_match = nullptr;
    const Write* floor = nullptr;
    for (auto at = writes.rbegin(); at != writes.rend() && floor == nullptr; ++at) {
        auto& [place, write] = *at;
        bool const is_gone = write.expired_at && *write.expired_at < call.place.arrival;
        oldest_match = is_shown(write) && (shows_none || !is_gone) ? &write : oldest_match;
        bool const is_ahead = write.is_acknowledged && write.connection == call.connection &&
                              place.arrival < call.place.arrival;
        if (write.confirmed_at && (*write.confirmed_at < call.place.arrival || is_ahead)) {
            floor = &write;
        }
    }
    violations_.checked(Rule::g3);
    if (shows_none && floor == nullptr) {
        return;  // as before the first commit
    }
    if (oldest_match != nullptr) {
        oldest_match->confirmed_at = oldest_match->confirmed_at.value_or(now);
        if (shows_none && oldest_match->value) {
            oldest_match->expired_at = oldest_match->expired_at.value_or(now);
        }
        return;
    }
    bool const was_written =
        shows_none || std::ranges::any_of(writes | std::views::values, is_shown);
    bool const is_older = was_written && floor->value && !floor->expired_at;
    const char* const id = !was_written ? "G3.foreign" : is_older ? "G3.older" : "G3.deleted";
    violations_.add(id, call.node, [&] {
        return fmt::format(
            "{} with {} for {} in group {}, {}", call.answered(),
            shows_none ? "no offset"
                       : fmt::format("offset {} (\"{}\", leader epoch {})", shown.offset.value(),
                                     shown.metadata.value_or(""), shown.leader_epoch),
            topics_.label(partition), call.group(),
            !was_written ? "which no accepted commit has named"
            : is_older ? fmt::format("though the later commit of offset {} (\"{}\") was confirmed",
                                     floor->value->offset, floor->value->metadata)
                       : "though its deletion or expiry was confirmed");
    });
}

}  // namespace brokersim
