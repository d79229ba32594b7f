// LostRecords: saves committed records before a leader that lacks them makes this broker drop them.
//
// Raft rules that out, unless a quorum has lost entries that it had confirmed: brokers returned on
// older copies of their directories, or their disks lied. The cluster has moved on by then, so this
// broker must follow. But it holds the leader's conflicting append back until the records are
// durable in a file of their own, and it tells the operator.
//
// A restarted Raft node does not know its commit index. So the manifest has a checkpoint of it,
// like the high-watermark checkpoint of Kafka. An old checkpoint only makes the broker notice less.
#pragma once

#include "broker_core/broker/node.h"
#include "broker_core/server/config.h"
#include "broker_core/server/manifest_store.h"

#include <map>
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

    /// Whether the node must not get this datagram yet. The leader repeats it.
    [[nodiscard]] bool holds_back(ByteSpan datagram, const Node& node);

    /// Returns whether the operation belongs to this object.
    bool on_disk_done(const DiskDone& done);

    /// The disk reported an error, and the broker must stop; see ManifestStore::failed().
    [[nodiscard]] bool failed() const { return file_ && file_->failed(); }

    /// The broker must stop: it has saved records that the node has treated as permanent, so only a
    /// new start can drop them.
    [[nodiscard]] bool needs_restart() const { return needs_restart_; }

private:
    /// The entries that an append would truncate.
    struct Suffix {
        PartitionId partition;
        LogIndex first;
        EntryId last;

        friend bool operator==(const Suffix&, const Suffix&) = default;
    };

    void checkpoint(Time now, const Node& node);
    /// By its memory or by the checkpoint.
    [[nodiscard]] LogIndex known_commit(const Replica& replica) const;
    /// The batches of the suffix, as far as the segments yield them.
    [[nodiscard]] Bytes read_batches(const Suffix& suffix) const;
    /// Begins to write the file, unless the log cannot be read.
    void save(const Suffix& suffix, const Replica& replica);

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
    raft::Received received_;  // scratch

    // One file is written at a time.
    std::optional<wal::FileReplacement> file_;
    Suffix saving_;
    bool has_reported_full_ = false;
    std::map<PartitionId, Suffix> released_;  // the last suffix that the node may truncate
};

}  // namespace broker::server
