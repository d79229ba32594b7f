// The decisions of a replica while its own disk, or that of a follower, is full.
#pragma once

#include "broker_core/base/probes.h"
#include "broker_core/broker/topics.h"
#include "broker_core/raft/raft.h"
#include "broker_core/wal/wal.h"

namespace broker {

/// Whether a leader must reject records: its own disk is full, or one that a commit needs.
[[nodiscard]] inline bool rejects_records(const raft::Raft& raft, const wal::Wal& wal) {
    return wal.is_short_of_space() || raft.leadership().needs_full_follower();
}

/// Whether a full disk keeps new records out, so that waiting for them would free no space.
[[nodiscard]] bool must_free_space(const raft::Raft& raft, const wal::Wal& wal,
                                   const TopicConfig& topic);

/// Removes the entries of a leader's message that the log has no space for. Returns whether the
/// rest is worth a reply.
[[nodiscard]] bool fit_to_disk(raft::Received& received, const raft::Raft& raft,
                               const wal::Wal& wal, Probes& probes);

}  // namespace broker
