// RetentionRules: where the records of a partition begin. Checks R5 and, of the entries that move
// the start, B11:
//
//   B11.early  records went that no limit, neither by size nor by age, let go
//   B11.kept   a limit is exceeded, and the records stay
//   B11.busy   a limit is exceeded, and the leader appends batch after batch without a deletion
//
// The age of a batch is that of its latest record, by the clock of the leader that deletes it.
#pragma once

#include "sim/oracle/invariants/checker.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

namespace brokersim {

class RetentionRules : Checker {
public:
    RetentionRules(const Evidence& evidence, const broker::Tuning& tuning);

    /// A leader or follower appended these entries, at this time of its wall clock.
    void on_appended(std::uint32_t node, const broker::Fact& fact, Time wall);
    /// The node applied an entry that moves the start of the records.
    void on_log_start(std::uint32_t node, PartitionId partition, const broker::Fact& fact);
    /// A client wants the records before this offset deleted, whether it gets an answer or not.
    void on_delete_records(PartitionId partition, broker::Offset before) {
        std::int64_t& asked = partitions_[partition.value()].asked_start;
        asked = std::max(asked, before.value());
    }
    /// The node begins with a snapshot, or after a restart: its records begin there.
    void begin_at(std::uint32_t node, const broker::Replica& replica) {
        replicas_[place_of(node, replica.partition())].start =
            replica.records().log_start().value();
    }
    /// The node applies its log again from the start.
    void apply_again(std::uint32_t node, PartitionId partition) {
        replicas_[place_of(node, partition)].moved_by = LogIndex{};
    }
    /// The committed log was replaced from this entry on.
    void on_replaced(PartitionId partition, LogIndex first);
    /// A running leader has appended entries in the step that is over.
    void check_acting(std::uint32_t node, const broker::Replica& leader, Time wall);
    /// The faults are over, and the cluster has settled: what the limits let go is gone.
    void check_acted(std::uint32_t node, const broker::Replica& replica, Time wall);
    /// Where the records of a partition begin by its committed log.
    [[nodiscard]] std::int64_t log_start(PartitionId partition) const {
        const auto& starts = partitions_[partition.value()].starts;
        return starts.empty() ? logs_.committed(partition).end_offset(LogIndex{})
                              : starts.rbegin()->second.first;
    }

private:
    struct Partition {
        /// By the entry that moved it there: the start, and the node that applied it first.
        std::map<LogIndex, std::pair<std::int64_t, std::uint32_t>> starts;
        std::int64_t asked_start = 0;  // clients wanted the records up to here deleted
        /// By entry that moves the start: what the clock of its leader showed.
        std::map<std::pair<LogIndex, Term>, Time> decided_at;
    };
    struct Limits {
        std::uint64_t bytes = 0;  // 0: none
        broker::Duration time;    // 0: none
    };

    struct ReplicaState {
        LogIndex moved_by;                   // the last entry that moved the start of the records
        std::int64_t start = 0;              // of the records
        std::uint32_t steps_over_limit = 0;  // in a row, each with an append
    };

    [[nodiscard]] std::size_t place_of(std::uint32_t node, PartitionId partition) const {
        return (node - 1) * partitions_.size() + partition.value();
    }
    [[nodiscard]] Limits limits_of(PartitionId partition) const;
    /// Whether the batch was older than the limit at this time.
    [[nodiscard]] static bool is_old(const EntryInfo& batch, broker::Duration limit, Time wall);
    /// Whether the leader could delete its first batch, and has no deletion under way.
    [[nodiscard]] bool owes_deletion(const InfoLog& memory, const broker::Replica& leader,
                                     Limits limits, Time wall) const;
    /// B11, once per entry that moves the start of the records from `former` to `start`.
    void check_limits(std::uint32_t node, PartitionId partition, LogIndex entry,
                      std::int64_t former, std::int64_t start);

    Limits default_limits_;  // of topics that have none of their own
    std::uint64_t segment_bytes_;
    Duration patience_;  // until a leader has looked at its limits again
    std::vector<ReplicaState> replicas_;
    std::vector<Partition> partitions_;
};

}  // namespace brokersim
