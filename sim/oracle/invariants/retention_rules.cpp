// The entries that move the start of the records.
#include "sim/oracle/invariants/retention_rules.h"

#include "sim/clients/user_partitions.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

namespace brokersim {

RetentionRules::RetentionRules(const Evidence& evidence, const broker::Tuning& tuning)
    : Checker{evidence},
      default_limits_{tuning.broker.retention_bytes, tuning.broker.retention_time},
      segment_bytes_{tuning.wal.segment_bytes},
      patience_{tuning.raft.election_timeout + Duration{1'000'000'000}} {
    partitions_.resize(topics_.partitions().size());
    replicas_.resize(std::size_t{topics_.brokers()} * partitions_.size());
}

void RetentionRules::on_replaced(PartitionId partition, LogIndex first) {
    auto& starts = partitions_[partition.value()].starts;
    starts.erase(starts.lower_bound(first), starts.end());
}

void RetentionRules::on_log_start(std::uint32_t node, PartitionId partition,
                                  const broker::Fact& fact) {
    const EntryInfo* const applied = logs_.committed(partition).at(fact.index);
    ReplicaState& replica = replicas_[place_of(node, partition)];
    std::int64_t const own_start = std::exchange(replica.start, fact.offset.value());
    LogIndex& last = replica.moved_by;
    violations_.checked(Rule::r5);
    if (fact.index <= last) {
        violations_.add("R5", node, [&] {
            return fmt::format("n{} applied entry {} of {} after entry {}", node,
                               fact.index.value(), topics_.label(partition), last.value());
        });
    }
    last = std::max(last, fact.index);
    // After a legal loss, a broker may apply what only the lost history had committed: a leader
    // that resumes, or the follower of one whose election brings that history back.
    const EntryInfo* const own = logs_.memory(node, partition).at(fact.index.next());
    if (logs_.lineage(partition) != Term{} &&
        (own == nullptr || !logs_.committed(partition).holds(fact.index.next(), own->term))) {
        return;
    }
    violations_.checked(Rule::b11);
    if (applied == nullptr || fact.offset.value() > applied->end_offset) {
        violations_.add("B11.commit", node, [&] {
            return fmt::format("n{} moved the start of {} to {}, beyond what is committed", node,
                               topics_.label(partition), fact.offset.value());
        });
    }
    auto const [at, fresh] = partitions_[partition.value()].starts.emplace(
        fact.index, std::pair{fact.offset.value(), node});
    if (!fresh && at->second.first != fact.offset.value()) {
        violations_.add("B11", node, [&] {
            return fmt::format("entry {} moved the start of {} to {} on n{} and to {} on n{}",
                               fact.index.value(), topics_.label(partition), at->second.first,
                               at->second.second, fact.offset.value(), node);
        });
    }
    if (fresh && applied != nullptr) {
        // Where a legal loss took the entry that had moved the start, only the replica knows it.
        bool const has_lost = logs_.lineage(partition) != Term{};
        std::int64_t const former =
            std::max(partitions_[partition.value()].asked_start, applied->log_start);
        check_limits(node, partition, fact.index, has_lost ? std::max(former, own_start) : former,
                     fact.offset.value());
    }
}

RetentionRules::Limits RetentionRules::limits_of(PartitionId partition) const {
    const broker::TopicConfig& topic = topics_.topic_of(partition);
    if (is_internal(topic)) {
        return {};
    }
    return {topic.retention_bytes != 0 ? topic.retention_bytes : default_limits_.bytes,
            topic.retention_time != Duration{} ? topic.retention_time : default_limits_.time};
}

bool RetentionRules::is_old(const EntryInfo& batch, Duration limit, Time wall) {
    return limit != Duration{} &&
           batch.latest_ms <= (wall.nanoseconds() - limit.nanoseconds()) / 1'000'000;
}

void RetentionRules::on_appended(std::uint32_t node, const broker::Fact& fact, Time wall) {
    const InfoLog& memory = logs_.memory(node, fact.partition);
    for (LogIndex index = fact.index; index <= fact.last; ++index) {
        const EntryInfo* const entry = memory.at(index);
        if (entry != nullptr && entry->control) {
            // The leader appends it first.
            partitions_[fact.partition.value()].decided_at.emplace(std::pair{index, entry->term},
                                                                   wall);
        }
    }
}

void RetentionRules::check_limits(std::uint32_t node, PartitionId partition, LogIndex entry,
                                  std::int64_t former, std::int64_t start) {
    const Partition& state = partitions_[partition.value()];
    const InfoLog& committed = logs_.committed(partition);
    Limits const limits = limits_of(partition);
    // The node names the last entry that it had applied before the one that moves the start.
    const EntryInfo* const mover = committed.at(entry.next());
    // A coordinator deletes offsets that it has copied, which G3 checks.
    if (start <= former || is_internal(topics_.topic_of(partition))) {
        return;
    }
    auto const decided =
        state.decided_at.find({entry.next(), mover == nullptr ? Term{} : mover->term});
    Time const wall = decided == state.decided_at.end() ? Time::never() : decided->second;
    std::uint64_t kept = 0;
    LogIndex index = entry;
    while (limits.bytes != 0 && index > LogIndex{} && kept <= limits.bytes &&
           committed.at(index)->end_offset > start) {
        kept += committed.at(index)->batch_bytes;
        index = index.previous();
    }
    index = limits.bytes == 0 ? committed.index_of(start - 1) : index;
    // Each batch that goes is too old, or those behind it fill the limit by themselves. Control
    // entries go with the records behind them.
    for (; index > LogIndex{} && committed.at(index)->end_offset > former;
         index = index.previous()) {
        const EntryInfo& gone = *committed.at(index);
        if (limits.bytes != 0 && kept >= limits.bytes) {
            return;
        }
        if (!gone.control && !is_old(gone, limits.time, wall)) {
            violations_.about(partition, index).add("B11.early", node, [&] {
                return fmt::format(
                    "entry {} deleted the records of {} up to offset {}: the batch before offset "
                    "{} was {} ms old, of {} ms, and those behind it had {} bytes, of {} (0: no "
                    "limit)",
                    entry.value(), topics_.label(partition), start, gone.end_offset,
                    wall.nanoseconds() / 1'000'000 - gone.latest_ms,
                    limits.time.nanoseconds() / 1'000'000, kept, limits.bytes);
            });
            return;
        }
        kept += gone.batch_bytes;
    }
}

bool RetentionRules::owes_deletion(const InfoLog& memory, const broker::Replica& leader,
                                   Limits limits, Time wall) const {
    const broker::raft::Raft& raft = leader.raft();
    const EntryInfo* const last = memory.at(raft.log().last_index());
    if (last == nullptr || last->control ||
        last->log_start != leader.records().log_start().value() || !leader.watermark_known() ||
        !raft.leadership().accepts_proposals() || logs_.lineage(leader.partition()) != Term{}) {
        return false;
    }
    LogIndex index = memory.index_of(last->log_start);
    while (index != LogIndex{} && memory.at(index)->control) {
        ++index;
    }
    const EntryInfo* const first = index <= raft.commit() ? memory.at(index) : nullptr;
    return first != nullptr &&
           (is_old(*first, limits.time, wall - patience_) ||
            (limits.bytes != 0 && leader.records().retained_bytes() >
                                      limits.bytes + segment_bytes_ + first->batch_bytes));
}

void RetentionRules::check_acting(std::uint32_t node, const broker::Replica& leader, Time wall) {
    constexpr std::uint32_t steps_max = 8;  // a commit late in a step is seen only in the next one
    PartitionId const partition = leader.partition();
    Limits const limits = limits_of(partition);
    if (limits.bytes == 0 && limits.time == Duration{}) {
        return;
    }
    violations_.checked(Rule::b11);
    std::uint32_t& steps = replicas_[place_of(node, partition)].steps_over_limit;
    steps = owes_deletion(logs_.memory(node, partition), leader, limits, wall) ? steps + 1 : 0;
    if (steps > steps_max) {
        violations_.add("B11.busy", node, [&] {
            return fmt::format(
                "n{} has appended to {} {} times beyond its retention, and deletes nothing of its "
                "{} bytes",
                node, topics_.label(partition), steps, leader.records().retained_bytes());
        });
    }
}

void RetentionRules::check_acted(std::uint32_t node, const broker::Replica& replica, Time wall) {
    PartitionId const partition = replica.partition();
    const InfoLog& committed = logs_.committed(partition);
    LogIndex const last = replica.raft().commit();
    if (last == LogIndex{} || last > committed.last_index() || logs_.has_ended(partition)) {
        return;
    }
    violations_.checked(Rule::b11);
    // A snapshot keeps the start of the records where a legal loss took the entry that moved it.
    bool const has_lost = logs_.lineage(partition) != Term{};
    std::int64_t const start = std::max(committed.at(last)->log_start,
                                        has_lost ? replica.records().log_start().value() : 0);
    LogIndex const first = committed.index_of(start);
    LogIndex const needed = first == LogIndex{} ? last.next() : first;
    Limits const limits = limits_of(partition);
    if (limits.bytes == 0 && limits.time == Duration{}) {
        return;
    }
    std::uint64_t bytes = 0;
    std::uint64_t largest = 0;
    const EntryInfo* oldest = nullptr;
    for (LogIndex index = needed; index <= last; ++index) {
        const EntryInfo& entry = *committed.at(index);
        oldest = oldest == nullptr && !entry.control ? &entry : oldest;
        bytes += entry.batch_bytes;
        largest = std::max<std::uint64_t>(largest, entry.batch_bytes);
    }
    // Any replica may lead next, and then deletes by its own count.
    if (!has_lost && replica.records().log_start().value() == start &&
        replica.records().retained_bytes() != bytes) {
        violations_.add("B11.size", node, [&] {
            return fmt::format("n{} counts {} bytes of records in {}, and holds {}", node,
                               replica.records().retained_bytes(), topics_.label(partition), bytes);
        });
    }
    // As in Kafka, a segment's worth may stay beyond the limit.
    bool const too_much = limits.bytes != 0 && bytes > limits.bytes + segment_bytes_ + 2 * largest;
    bool const too_old = oldest != nullptr && is_old(*oldest, limits.time, wall - patience_);
    if (replica.leads() && (too_much || too_old)) {
        violations_.add("B11.kept", node, [&] {
            return fmt::format(
                "n{} leads {} and keeps {} bytes of records, of {}, the first batch {} ms old, of "
                "{} ms (0: no limit)",
                node, topics_.label(partition), bytes, limits.bytes,
                oldest == nullptr ? 0 : wall.nanoseconds() / 1'000'000 - oldest->latest_ms,
                limits.time.nanoseconds() / 1'000'000);
        });
    }
}

}  // namespace brokersim
