// Which partitions exist on this broker. Topics are created and deleted while the broker runs.
//
// Creation. Partitions of the original topics have a replica from the first start on. Any other
// partition exists on this broker once it is created here, and its files record that: a crash
// during creation leaves either nothing, or files from which the next start makes an empty log. A
// broker that missed the creation, because it was down or partitioned from the rest, creates its
// replica when the first message from a peer arrives.
//
// Deletion. A log entry ends the partition, so that no replica without that entry can become
// leader. Once the entry is permanently committed, each replica that knows so marks the partition
// as deleted, and removes log and files when the mark is durable (tombstone.h). From then on it
// repeats a deletion notice to the other brokers: a broker that was down meanwhile has no peer left
// to elect a leader with, and no leader that would send it the entry. A broker sends notices only
// after its mark is durable, so a notice is sufficient proof for the receiver to delete its
// replica. A peer that merely does not know the partition proves nothing.
#pragma once

#include "broker_core/broker/node_env.h"
#include "broker_core/broker/replica_set.h"
#include "broker_core/broker/tombstone.h"

#include <deque>

namespace broker {

class PartitionLifecycle {
public:
    PartitionLifecycle(const NodeEnv& env, Disk& disk, ReplicaSet& replicas)
        : env_{env}, disk_{disk}, replicas_{replicas} {}

    /// Restores the result of earlier creations and deletions from the files on the disk: created
    /// partitions get a replica again, deleted ones get none.
    void restore();
    /// Creates a replica with an empty log, unless there is one. Errors: invalid if other brokers
    /// hold the partition or it was deleted; and those of Replica::boot().
    Result<void> create(PartitionId partition);

    /// Writes the deletion mark of a deleted partition; its replica ends when the mark is durable.
    void mark_deleted(PartitionId partition);
    /// Returns whether the deletion is news to this broker.
    bool on_deletion_notice(PartitionId partition);
    enum class Deletion : std::uint8_t {
        continues,
        replica_removed,  // the caller ends the requests that wait for it, then calls complete()
        disk_failed,
    };
    /// Requires an operation of a deleted partition.
    [[nodiscard]] Deletion on_disk_done(Time now, const DiskDone& done);
    /// Reports a deletion whose mark is durable and whose replica is gone, and removes the files.
    void complete(Time now, PartitionId partition);
    /// Retries deletion marks and repeats deletion notices that are due.
    void on_deadline(Time now);
    [[nodiscard]] Time next_deadline() const {
        return tombstones_.empty() ? Time::never() : next_deletion_deadline();
    }
    [[nodiscard]] bool are_marks_durable() const;

private:
    [[nodiscard]] bool may_hold(PartitionId partition) const;
    Tombstone& add_tombstone(PartitionId partition);
    Tombstone& tombstone_of(PartitionId partition);
    void announce_deletions(Time now);
    [[nodiscard]] Time next_deletion_deadline() const;

    NodeEnv env_;
    Disk& disk_;
    ReplicaSet& replicas_;
    std::deque<Tombstone> tombstones_;  // one for each deleted partition, kept forever
    Time announce_at_ = Time::never();
};

}  // namespace broker
