// ReplicatedLog: a node's entries, the members that they name, and how far they are stored and
// committed. Each change goes to Ready, so that the broker repeats it on the disk.
#pragma once

#include "broker_core/base/probes.h"
#include "broker_core/base/sealed.h"
#include "broker_core/raft/ballot.h"
#include "broker_core/raft/config.h"
#include "broker_core/raft/log.h"
#include "broker_core/raft/membership.h"
#include "broker_core/raft/ready.h"

#include <algorithm>

namespace broker::raft {

class ReplicatedLog {
public:
    /// All of `entries` is durable.
    ReplicatedLog(const Config& config, Log entries, const Ballot& ballot, Ready& ready,
                  Probes& probes);

    void append(Entry entry);
    /// Removes every entry from `first` on. Requires first > commit().
    void truncate(LogIndex first);
    /// Replaces the whole log, which contradicts the snapshot or ends before it.
    void install(Snapshot snapshot);
    /// Returns a snapshot that covers the log up to `index`. Requires that the log holds that entry
    /// and that it is <= anchor(). `state` is the state of the layer above Raft as of that entry.
    [[nodiscard]] Snapshot snapshot_at(LogIndex index, Bytes state) const;
    /// Replaces the covered entries with the snapshot, which must be durable.
    void compact(Snapshot snapshot);
    /// Drops payloads beyond the limit. Only committed entries up to `stored` are affected, since
    /// those can be read back from the disk.
    void shed(LogIndex stored, const PayloadMemory& limit) {
        entries_.shed(std::min(commit_, stored), limit);
    }
    /// See Membership::force().
    void force(Configuration target) { membership_.force(std::move(target)); }

    /// Returns whether the proof is for this log.
    bool on_durable(const DurableLog& durable);
    void commit_to(LogIndex index);
    /// Takes back the commit of the entries from `first` on, which only the loss of unsynced
    /// entries can make necessary.
    void lower_commit(LogIndex first);
    /// Returns whether the anchor moved. It never passes commit().
    bool anchor_to(LogIndex index);

    [[nodiscard]] const Log& entries() const { return entries_; }
    [[nodiscard]] LogIndex start() const { return entries_.start(); }
    [[nodiscard]] LogIndex last_index() const { return entries_.last_index(); }
    [[nodiscard]] const Membership& membership() const { return membership_; }
    [[nodiscard]] const Configuration& configuration() const { return membership_.current(); }
    [[nodiscard]] LogIndex commit() const { return commit_; }
    /// The last entry that this node counts as durable in its own log.
    [[nodiscard]] LogIndex stable() const { return stable_; }
    /// The last entry that survives a power loss of this node.
    [[nodiscard]] LogIndex synced() const { return synced_; }
    /// The last permanently committed entry: no power loss can undo it. Where entries count before
    /// they are synced, that is the last entry of a leader's own term that a quorum has synced.
    [[nodiscard]] LogIndex anchor() const { return unsynced_quorum_ ? anchor_ : commit_; }

private:
    const Ballot& ballot_;
    Ready& ready_;
    Probes& probes_;
    bool unsynced_quorum_;  // see Config
    Log entries_;
    Membership membership_;
    LogIndex commit_;  // Invariant: start() <= commit_ <= last_index().
    LogIndex stable_;  // Invariant: stable_ <= last_index().
    LogIndex synced_;  // Invariant: synced_ <= stable_.
    LogIndex anchor_;  // Invariant: start() <= anchor() <= commit_.
    /// Incremented by each truncation and install, so that a proof for an earlier log is ignored.
    Generation generation_;
};

}  // namespace broker::raft
