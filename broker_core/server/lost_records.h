// LostRecords: saves records before a leader that lacks them makes this broker drop them.
//
// Raft drops only uncommitted entries, but a follower cannot check that. A quorum may have lost
// entries that it had confirmed: brokers returned on older copies of their directories, or their
// disks lied. And acks=1 acknowledges records before their commit. So the replica waits until the
// records are durable in a file of their own, and the broker tells the operator.
//
// It calls them lost if it knows that they were committed. A restarted Raft node does not know its
// commit index, so the manifest has a checkpoint of it, like Kafka's high-watermark checkpoint.
#pragma once

#include "broker_core/broker/node.h"
#include "broker_core/server/config.h"
#include "broker_core/server/manifest_store.h"

#include <optional>
#include <string>

namespace broker::server {

/// The time between two checkpoints of the commit indexes.
inline Duration checkpoint_interval(const Tuning& tuning) {
    return tuning.raft.election_timeout * 10;
}

class LostRecords {
public:
    /// The references must outlive this object.
    LostRecords(const ServerConfig& config, ManifestStore& manifest, Disk& disk, Log& log);

    /// Call after each step. Puts the commit indexes into the manifest if a checkpoint is due, or
    /// the node has just begun to stop.
    void maybe_checkpoint(Time now, const Node& node) {
        if (!is_stopping_ && (now >= next_checkpoint_ || !node.accepting())) {
            checkpoint(now, node);
        }
    }

    /// Takes a fact of the kind `contradicted` or `diverged`, which the node repeats.
    void on_conflict(const Fact& fact, Node& node);

    /// Returns whether the operation belongs to this object.
    bool on_disk_done(const DiskDone& done, Node& node);

    /// The disk reported an error, and the broker must stop; see ManifestStore::failed().
    [[nodiscard]] bool failed() const { return file_ && file_->failed(); }

    /// The broker must stop: it has saved records that the node has treated as permanent, so only a
    /// new start can drop them.
    [[nodiscard]] bool needs_restart() const { return needs_restart_; }

private:
    void checkpoint(Time now, const Node& node);
    /// By its memory or by the checkpoint.
    [[nodiscard]] LogIndex known_commit(const Replica& replica) const;
    /// The batches from this entry on, as far as the memory or the segments yield them.
    [[nodiscard]] Bytes read_batches(const Replica& replica, LogIndex first) const;
    /// A name that no file with another content has.
    [[nodiscard]] std::string file_name(const Replica& replica, LogIndex first,
                                        ByteSpan batches) const;
    /// Lets the replica drop the entries that were saved last.
    void release(Node& node);

    const Topics& topics_;
    Duration interval_;
    std::uint64_t segment_bytes_;
    ManifestStore& manifest_;
    Disk& disk_;
    Log& log_;
    OpIds ops_;
    Time next_checkpoint_;
    bool is_stopping_ = false;
    bool needs_restart_ = false;

    // One file is written at a time.
    std::optional<wal::FileReplacement> file_;
    PartitionId partition_;
    raft::Suffix saving_;
    bool is_permanent_ = false;  // the node has treated its first entry so
    bool has_reported_full_ = false;
};

}  // namespace broker::server
