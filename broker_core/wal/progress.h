// Progress: how far the log is appended, written and synced. Only this class proves to Raft that
// entries are stored.
//
// In mode `fsync` an entry counts as stored once it is synced; in the other modes, once it is
// written. A power loss may then remove stored entries, always a suffix of the log. There each sync
// yields a proof of its own, so that Raft knows which entries survive a power loss.
#pragma once

#include "broker_core/base/tuning.h"
#include "broker_core/wal/outbox.h"

#include <cstdint>

namespace broker::wal {

/// The last entry of a log, or of a prefix of it. Index 0: there is none.
struct LogEnd {
    LogIndex index;
    Term term;
};

class Progress {
public:
    Progress(Durability durability, Outbox& outbox) : durability_{durability}, outbox_{outbox} {}

    [[nodiscard]] LogEnd last() const { return last_; }
    [[nodiscard]] LogIndex last_index() const { return last_.index; }
    /// Every entry up to this one survives a crash of the process.
    [[nodiscard]] LogIndex written() const { return written_; }
    /// Every entry up to this one is durable. Decreases only by truncation.
    [[nodiscard]] LogIndex flushed() const { return flushed_; }
    /// Every entry up to this one counts as stored. Decreases only by truncation.
    [[nodiscard]] LogIndex stored() const {
        return durability_ == Durability::fsync ? flushed_ : written_;
    }
    /// The number of appended entries that do not count as stored yet.
    [[nodiscard]] std::uint64_t queued() const { return last_.index.value() - stored().value(); }

    /// Recovery found this log. None of it counts as written before mark_durable().
    void restore(LogEnd recovered) { last_ = recovered; }
    void append(LogEnd entry);
    void truncate(LogEnd kept);
    /// An installed base replaces the log. It does not count as written before mark_durable().
    void replace(LogEnd base);

    /// These two require an index beyond written() and flushed(), respectively.
    void raise_written(LogEnd end);
    void raise_flushed(LogEnd end);
    /// The kernel dropped the unsynced entries after `kept`. Only in mode `fsync`.
    void lower_written(LogIndex kept);
    /// The entries up to `end` became durable outside group commit: by a boot, or as a base.
    void mark_durable(LogEnd end);

private:
    void prove_stored(LogEnd end, Survives survives);

    Durability durability_;
    Outbox& outbox_;
    Generation generation_;  // incremented by each truncation and installation
    // Invariant: flushed_ <= written_ <= last_.index.
    LogEnd last_;
    LogIndex written_;
    LogIndex flushed_;
};

}  // namespace broker::wal
