// One partition on one broker. A replica recovers its log, and then routes events to its parts,
// each of which uses only those above it:
//
//   wal::Wal              the files
//   Records               the state that the entries add up to: offsets, producers, the log start
//   Closing               brings the log to rest
//   Serving               holds Raft once the log is open, and takes the requests
#pragma once

#include "broker_core/base/check.h"
#include "broker_core/broker/closing.h"
#include "broker_core/broker/full_disk.h"
#include "broker_core/broker/hand_back.h"
#include "broker_core/broker/records.h"
#include "broker_core/broker/replica_env.h"
#include "broker_core/broker/serving.h"
#include "broker_core/env/event.h"
#include "broker_core/raft/raft.h"
#include "broker_core/wal/wal.h"

#include <cstdint>
#include <optional>

namespace broker {

class Replica {
public:
    using Acks = Serving::Acks;
    using Output = ReplicaOutput;

    Replica(const PartitionInfo& info, const ReplicaEnv& env);

    /// Starts recovery from the disk. The replica serves once everything it recovered is durable
    /// again. Errors: damaged, foreign, io_error: the node must not start.
    Result<wal::RecoveryReport> boot();
    [[nodiscard]] bool serving() const { return serving_.has_value(); }
    /// Whether the log is recovered and durable, but the manifest does not list the partition yet.
    [[nodiscard]] bool awaits_listing() const { return !serving_ && wal_.open(); }
    /// Begins to serve if the log is recovered and the manifest lists the partition.
    void maybe_serve(Time now);

    // Events. Each one is fully performed before it returns; replies collect in output().
    void on_datagram(Time now, ByteSpan message);
    void on_disk_done(Time now, const DiskDone& done);
    void on_deadline(Time now);
    /// Sends proposals, compacts the log and closes groups that are due. Call once per step, after
    /// all else.
    void finish_step(Time now);
    /// The node has changed hot_buffer_bytes. Drops the excess at once: a replica that was
    /// removed from its partition may never have another step.
    void on_memory_shared();
    /// The broker is about to stop: leaders should choose another successor.
    void announce_stop();
    /// A peer reported that the partition was deleted: fails all pending requests.
    void abandon();
    /// Starts to read committed entries, about max_bytes from `first` on, from the files, for
    /// entries of which memory holds only the batch header. Output::read returns them under the
    /// number that this function returns.
    std::uint64_t read(LogIndex first, std::uint64_t max_bytes);

    /// Takes the requests. Requires serving().
    [[nodiscard]] Serving& served() {
        CHECK(serving());
        return *serving_;
    }
    [[nodiscard]] Closing& closing() { return closing_; }

    [[nodiscard]] Output& output() { return output_; }
    [[nodiscard]] Time next_deadline() const {
        Time const deadline = wal_.next_deadline();
        return serving_ ? earlier(earlier(deadline, serving_->waiters_deadline()),
                                  serving_->raft().next_deadline())
                        : deadline;
    }
    [[nodiscard]] PartitionId partition() const { return env_.partition; }
    /// Requires serving().
    [[nodiscard]] const raft::Raft& raft() const {
        CHECK(serving());
        return serving_->raft();
    }
    [[nodiscard]] const wal::Wal& wal() const { return wal_; }
    [[nodiscard]] const Records& records() const { return records_; }
    [[nodiscard]] const partition::Offsets& offsets() const { return records_.offsets(); }
    [[nodiscard]] bool leads() const { return serving_ && serving_->raft().is_leader(); }
    [[nodiscard]] BrokerId leader() const {
        return serving_ ? serving_->raft().leader() : BrokerId{};
    }
    /// Offset after the last committed entry. Clients may see it only if watermark_known().
    [[nodiscard]] Offset high_watermark() const { return offsets().end_of(raft().commit()); }
    [[nodiscard]] bool watermark_known() const {
        return serving_ && serving_->raft().leadership().has_own_commit();
    }
    [[nodiscard]] bool has_waiters() const { return serving_ && !serving_->has_no_waiters(); }
    /// Whether the entry that deletes the partition is committed permanently, and the log up to it
    /// is stored on this broker.
    [[nodiscard]] bool deleted() const {
        const std::optional<LogIndex>& deletion = records_.deletion();
        return deletion && *deletion <= raft().anchor() && *deletion <= wal_.progress().flushed();
    }

private:
    PartitionEnv env_;
    std::vector<BrokerId> founders_;  // the brokers that the partition was formed on
    OpIds ops_;
    wal::Wal wal_;
    Records records_;
    Closing closing_{wal_};
    std::optional<HandBack> hand_back_;  // unless leaderships stay where they are
    Output output_;
    std::optional<wal::Booted> booted_;  // until Raft starts from it
    std::optional<Serving> serving_;
    raft::Received received_;  // keeps its buffers between messages
};

/// Requires replica.serving().
[[nodiscard]] inline bool rejects_records(const Replica& replica) {
    return rejects_records(replica.raft(), replica.wal());
}

}  // namespace broker
