// Retention: deletes old records. It moves the start of the records, and compacts the log before
// it.
//
// The start moves only by a committed control entry, so that every replica moves it at the same
// place of the log, and never to or beyond the high watermark (KAFKA-5634). A snapshot replaces
// only entries wholly below the start, and not the last few of them, so that a slow follower needs
// no snapshot. Once a partition is idle and has no records left, a snapshot replaces its whole log:
// else the last deleted records would stay on the disk forever. Producers outlive their records: a
// table that forgot them with their last batch would take a late retry for a new batch, or refuse
// the next one (KAFKA-7190, KIP-360).
#pragma once

#include "broker_core/broker/effects.h"
#include "broker_core/broker/records.h"
#include "broker_core/broker/replica_env.h"
#include "broker_core/env/instant.h"
#include "broker_core/raft/raft.h"
#include "broker_core/wal/wal.h"

#include <cstdint>

namespace broker {

class Retention {
public:
    Retention(const PartitionEnv& env, raft::Raft& raft, wal::Wal& wal, Records& records,
              Effects& effects)
        : env_{env}, raft_{raft}, wal_{wal}, records_{records}, effects_{effects} {}

    /// Whether the topic or the tuning limits the size or the age of the records.
    [[nodiscard]] bool has_limits(const TopicConfig& topic) const {
        const BrokerTuning& tuning = env_.tuning.broker;
        return topic.retention_bytes != 0 || topic.retention_time != Duration{} ||
               tuning.retention_bytes != 0 || tuning.retention_time != Duration{};
    }
    /// Deletes the oldest records beyond those limits. Leader only.
    void enforce(Instant now, const TopicConfig& topic);

    // Orders. Errors: not_leader; busy, until the leader has committed an entry of its own term, or
    // while it accepts no proposals; invalid.
    /// Deletes the records below offset `before`; -1: all committed records (KIP-107).
    Result<void> delete_records(Time now, Offset before);
    /// Appends the entry that deletes the partition. No record is accepted after it.
    Result<void> delete_partition(Time now);

    /// Compacts the log where possible.
    void finish_step(Time now) {
        if (holds_deleted_records() || is_full_without_records()) {
            maybe_compact(now);
        }
    }

private:
    /// The first batch that retention keeps, so that a leader need not look it up after each step.
    struct OldestBatch {
        Offset log_start{-1};  // it is the first one while the log starts here
        std::int64_t latest_ms = 0;
        std::uint64_t rewrites = 0;  // and while Records::rewrites() has this value
    };

    /// Whether this replica may append an entry that deletes records.
    [[nodiscard]] bool may_delete() const;
    [[nodiscard]] Offset high_watermark() const {
        return records_.offsets().end_of(raft_.commit());
    }
    [[nodiscard]] bool is_idle_and_empty(Time now) const;
    [[nodiscard]] bool holds_deleted_records() const {
        return records_.log_start() > records_.offsets().end_of(raft_.log().start());
    }
    /// Whether a disk is full, and only control entries keep its last segment from removal.
    [[nodiscard]] bool is_full_without_records() const {
        return raft_.log().start() != LogIndex{} &&
               records_.log_start() == records_.offsets().log_end() &&
               (wal_.space().is_short() || raft_.leadership().has_full_follower());
    }
    /// Requires holds_deleted_records() or is_full_without_records().
    void maybe_compact(Time now);

    const PartitionEnv& env_;
    raft::Raft& raft_;
    wal::Wal& wal_;
    Records& records_;
    Effects& effects_;
    OldestBatch oldest_batch_;
};

}  // namespace broker
