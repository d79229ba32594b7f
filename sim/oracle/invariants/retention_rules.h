// RetentionRules: where the records of a partition begin. Checks R5 and, of the replicas, B11:
//
//   B11.ignored  a leader accepts a deletion of records, and does not order it in its log
//   B11.early    records went that no limit, neither by size nor by age, let go
//   B11.kept     a limit is exceeded, and the records stay
//   B11.busy     the same, while the leader appends batch after batch
//
// The age of a batch is that of its latest record, by the clock of the leader that deletes it.
#pragma once

#include "sim/clients/user_partitions.h"
#include "sim/oracle/invariants/checker.h"

#include <map>

namespace brokersim {

class RetentionRules : Checker {
public:
    using Checker::Checker;

    void on(const AdminAccepted& e) {
        if (const auto* const deletion = std::get_if<broker::DeleteRecords>(&e.request.what)) {
            std::int64_t const start =
                std::max(e.replica.records().log_start().value(), e.log().last().log_start);
            require("B11.ignored", start >= deletion->before.value(), e.node,
                    "accepts to delete {} below offset {}, and keeps it from {} on", e.model.name,
                    deletion->before, start);
        }
    }

    void on(const EntryAppended& e) {
        if (e.is_own && e.log().last().control) {
            decided_at_[{e.model.id, e.log().last_index(), e.log().last().term}] = e.wall;
        }
    }

    void on(const LogStartMoving& e) {
        require("R5", e.index > e.state().start_moved_by, e.node,
                "applied entry {} of {} after entry {}", e.index, e.model.name,
                e.state().start_moved_by);
        if (!e.model.applies_committed(e.node, e.index)) {
            return;
        }
        const EntryInfo* const applied = e.model.committed.at(e.index);
        require("B11.commit", applied != nullptr && e.start <= applied->end_offset, e.node,
                "moved the start of {} to {}, beyond what is committed", e.model.name, e.start);
        if (auto const first = e.model.log_starts.find(e.index);
            first != e.model.log_starts.end()) {
            require("B11", first->second == e.start, e.node,
                    "moved the start of {} to {} by entry {}, which moved it to {} on another node",
                    e.model.name, e.start, e.index, first->second);
        } else if (applied != nullptr) {
            check_deleted(e);
        }
    }

    void on(const LeaderAppended& e) {
        Limits const limits = limits_of(e.model.id);
        if (limits.any() && e.fact.last == e.log().last_index() &&
            e.broker.state() == broker::NodeState::running) {
            std::uint64_t& appends = appends_over_limit_[e];
            appends = owes_deletion(e, limits) ? appends + 1 : 0;
            charge(budgets::appends_over_retention, appends, e);
        }
    }

    void on(const ReplicaSettled& e) {
        const InfoLog& committed = e.model.committed;
        LogIndex const last = e.raft().commit();
        Limits const limits = limits_of(e.model.id);
        if (!e.wall || committed.at(last) == nullptr || e.model.has_ended || !limits.any()) {
            return;
        }
        const broker::Records& records = e.replica.records();
        std::int64_t const start = e.model.log_start_at(last, records.log_start().value());
        std::uint64_t const bytes = committed.bytes_between(start, last);
        // Any replica may lead next, and then deletes by its own count.
        if (!e.model.has_lost_entries() && records.log_start().value() == start) {
            require("B11.size", records.retained_bytes() == bytes, e.node,
                    "counts {} bytes of records in {}, and holds {}", records.retained_bytes(),
                    e.model.name, bytes);
        }
        const EntryInfo* const oldest = first_batch(committed, start, last);
        if (!e.replica.leads() || oldest == nullptr) {
            return;
        }
        std::uint64_t largest = 0;
        for (LogIndex index = committed.index_of(start); index <= last; ++index) {
            largest = std::max<std::uint64_t>(largest, committed[index].batch_bytes);
        }
        require("B11.kept",
                !exceeds(limits, bytes - std::min(bytes, 2 * largest), *oldest, *e.wall), e.node,
                "leads {} and keeps {} bytes of records, of {}, the first batch {} old, of {} (0: "
                "no limit)",
                e.model.name, bytes, limits.bytes, age_of(*oldest, *e.wall), limits.time);
    }

private:
    struct Limits {
        std::uint64_t bytes = 0;  // 0: none
        Duration time;            // 0: none

        [[nodiscard]] bool any() const { return bytes != 0 || time != Duration{}; }
        [[nodiscard]] bool is_old(const EntryInfo& batch, Time wall) const {
            return time != Duration{} &&
                   batch.latest_ms <= (wall.nanoseconds() - time.nanoseconds()) / 1'000'000;
        }
    };

    [[nodiscard]] Limits limits_of(PartitionId partition) const {
        const broker::TopicConfig& topic = topics_.topic_of(partition);
        const broker::BrokerTuning& usual = tuning_.broker;
        Limits const limits{
            topic.retention_bytes != 0 ? topic.retention_bytes : usual.retention_bytes,
            topic.retention_time != Duration{} ? topic.retention_time : usual.retention_time};
        return limits.any() && !is_internal(topic) ? limits : Limits{};
    }

    static std::string age_of(const EntryInfo& batch, Time wall) {
        return fmt::format("{} ms", wall.nanoseconds() / 1'000'000 - batch.latest_ms);
    }

    /// The first one up to `last` with records from `start` on; nullptr: none.
    static const EntryInfo* first_batch(const InfoLog& log, std::int64_t start, LogIndex last) {
        LogIndex index = log.index_of(start);
        while (log[index].control) {
            ++index;
        }
        return index <= last ? log.at(index) : nullptr;
    }

    /// As in Kafka, a segment's worth may stay beyond the limit, and the leader looks at the age
    /// only from time to time.
    [[nodiscard]] bool exceeds(Limits limits, std::uint64_t bytes, const EntryInfo& oldest,
                               Time wall) const {
        return (limits.bytes != 0 && bytes > limits.bytes + tuning_.wal.segment_bytes) ||
               limits.is_old(oldest, wall - budgets::wait_for_retention(tuning_));
    }

    /// Whether the leader could delete its first batch, and has no deletion under way.
    [[nodiscard]] bool owes_deletion(const LeaderAppended& e, Limits limits) const {
        const EntryInfo& last = e.log().last();
        const broker::Records& records = e.replica.records();
        if (last.control || last.log_start != records.log_start().value() ||
            !e.replica.watermark_known() || !e.raft().leadership().accepts_proposals() ||
            e.model.has_lost_entries()) {
            return false;
        }
        const EntryInfo* const first = first_batch(e.log(), last.log_start, e.raft().commit());
        std::uint64_t const bytes = records.retained_bytes();
        return first != nullptr &&
               exceeds(limits, bytes - std::min<std::uint64_t>(bytes, first->batch_bytes), *first,
                       e.wall);
    }

    /// Each batch that goes is too old, or those behind it fill the limit by themselves. A
    /// coordinator deletes offsets that it has copied, which G3 checks.
    void check_deleted(const LogStartMoving& e) {
        const InfoLog& committed = e.model.committed;
        std::int64_t const former = std::max(e.model.promises.deletion_asked,
                                             e.model.log_start_at(e.index, e.state().log_start));
        if (e.start <= former || is_internal(topics_.topic_of(e.model.id))) {
            return;
        }
        Limits const limits = limits_of(e.model.id);
        auto const decided =
            decided_at_.find({e.model.id, e.index.next(), committed[e.index.next()].term});
        Time const wall = decided == decided_at_.end() ? Time::never() : decided->second;
        std::uint64_t kept = 0;
        for (LogIndex index = limits.bytes == 0 ? committed.index_of(e.start - 1) : e.index;
             committed[index].end_offset > former && (limits.bytes == 0 || kept < limits.bytes);
             index = index.previous()) {
            const EntryInfo& batch = committed[index];
            bool const goes = !batch.control && (limits.bytes == 0 || batch.end_offset <= e.start);
            if (goes && !limits.is_old(batch, wall)) {
                require("B11.early", false, e.about(index),
                        "deleted the records of {} up to offset {}: the batch before offset {} was "
                        "{} old, of {}, and those behind it had {} bytes, of {} (0: no limit)",
                        e.model.name, e.start, batch.end_offset, age_of(batch, wall), limits.time,
                        kept, limits.bytes);
                return;
            }
            kept += batch.batch_bytes;
        }
    }

    /// By control entry: what the wall clock of its leader showed.
    std::map<std::tuple<PartitionId, LogIndex, Term>, Time> decided_at_;
    PerReplica<std::uint64_t> appends_over_limit_{topics_};  // in a row
};

}  // namespace brokersim
