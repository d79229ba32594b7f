// Records: the state machine of a partition. It folds the entries of Raft's log into offsets,
// producers, the start of the records and their size, and undoes those that a new leader replaces.
#pragma once

#include "broker_core/broker/partition_state.h"
#include "broker_core/broker/replica_env.h"
#include "broker_core/partition/offsets.h"
#include "broker_core/partition/producer_state.h"
#include "broker_core/raft/raft.h"

#include <cstdint>
#include <deque>
#include <optional>

namespace broker {

class Records {
public:
    explicit Records(const PartitionEnv& env);

    /// Folds the log that the node has recovered.
    void recover(const raft::Raft& raft);
    /// The leader's snapshot has replaced the log.
    void install(const raft::Snapshot& snapshot);
    /// Adds the entry `index`, which follows the last one folded.
    void fold(const raft::Raft& raft, LogIndex index);
    /// The log has lost the entries from `first` on.
    void truncate(const raft::Raft& raft, LogIndex first);
    /// Raft has reported the commit index `index`.
    void commit(const raft::Raft& raft, LogIndex index);
    /// Returns the first entry that holds records, judging by the entries up to `anchor` alone: if
    /// a later start were undone, the records before it would be needed again.
    LogIndex first_needed(LogIndex anchor);
    /// Moves the base to the entry `last`, and returns it encoded for a snapshot.
    Bytes compact(const raft::Log& log, LogIndex last);

    [[nodiscard]] const partition::Offsets& offsets() const { return offsets_; }
    [[nodiscard]] const partition::ProducerState& producers() const { return producers_; }
    /// The first readable record. Clients may see it only if Replica::watermark_known().
    [[nodiscard]] Offset log_start() const { return log_start_; }
    /// The start that the last uncommitted entry sets, if there is one.
    [[nodiscard]] std::optional<Offset> pending_start() const {
        return log_starts_.empty() ? std::nullopt : std::optional{log_starts_.back().offset};
    }
    /// The size of the committed batches from log_start() on. Retention by size limits it.
    [[nodiscard]] std::uint64_t retained_bytes() const { return retained_bytes_; }
    /// The size of the batches that the log still holds before log_start().
    [[nodiscard]] std::uint64_t deleted_bytes() const { return deleted_bytes_; }
    /// The first entry that deletes the partition, committed or not.
    [[nodiscard]] const std::optional<LogIndex>& deletion() const { return deletion_; }
    [[nodiscard]] bool ending() const { return deletion_.has_value(); }
    /// The number of truncations and installs: after one, an offset may name another batch.
    [[nodiscard]] std::uint64_t rewrites() const { return rewrites_; }

private:
    /// An entry that moves the start of the records.
    struct LogStart {
        LogIndex index;
        Offset offset;
    };

    void load_base(const raft::Snapshot& snapshot);
    /// Forgets the offsets, producers and starts of all entries after the base, which is at `base`.
    void restart(LogIndex base);
    /// Rebuilds the producers from the base and the entries up to `last`.
    void refold_producers(const raft::Log& log, LogIndex last);
    /// Rebuilds everything from the base and the entries up to `last`.
    void rebuild(const raft::Raft& raft, LogIndex last);
    void apply_committed(const raft::Raft& raft, LogIndex last);
    void raise_log_start(const raft::Raft& raft, Offset start);

    const PartitionEnv& env_;
    PartitionState base_;  // as of the start of Raft's log
    partition::Offsets offsets_;
    partition::ProducerState producers_;
    std::deque<LogStart> log_starts_;     // not committed yet
    std::deque<LogStart> raised_starts_;  // committed, but they may still be undone
    Offset log_start_;
    Offset anchored_start_;  // by the entries up to Raft's anchor, which are permanent
    LogIndex applied_;       // committed entries processed so far
    std::optional<LogIndex> deletion_;
    std::uint64_t retained_bytes_ = 0;
    std::uint64_t deleted_bytes_ = 0;
    std::uint64_t rewrites_ = 0;
};

}  // namespace broker
