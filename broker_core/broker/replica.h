// One partition on one broker: its log, its Raft node, its offsets and producers, and the one
// function that performs Raft's effects in a fixed order.
#pragma once

#include "broker_core/base/check.h"
#include "broker_core/base/fifo.h"
#include "broker_core/base/probes.h"
#include "broker_core/base/tuning.h"
#include "broker_core/broker/fact.h"
#include "broker_core/broker/hand_back.h"
#include "broker_core/broker/partition_state.h"
#include "broker_core/broker/present_disk.h"
#include "broker_core/broker/topics.h"
#include "broker_core/env/disk.h"
#include "broker_core/env/event.h"
#include "broker_core/env/instant.h"
#include "broker_core/partition/offsets.h"
#include "broker_core/partition/producer_state.h"
#include "broker_core/partition/record_batch.h"
#include "broker_core/raft/raft.h"
#include "broker_core/wal/wal.h"

#include <algorithm>
#include <cstdint>
#include <deque>
#include <optional>
#include <set>
#include <vector>

namespace broker {

/// What a replica uses of its node.
struct ReplicaEnv {
    const Tuning& tuning;
    Disk& disk;
    Probes& probes;
    std::vector<Fact>& facts;
    wal::DiskIdentity identity;
    const Topics& topics;
    std::uint64_t seed = 0;
    PresentDisk present_disk;
    const std::set<PartitionId>* listed = nullptr;  // see NodeConfig
};

/// An acks=all batch that waits for its commit. Identified by (index, term), never by index alone.
struct Waiter {
    wal::ProducePart part;
    LogIndex index;
    Term term;
    Offset base_offset;
    Time deadline;
};

class Replica {
public:
    Replica(const PartitionInfo& info, const ReplicaEnv& env);

    /// Starts recovery from the disk. The replica serves once everything it recovered is durable
    /// again. Errors: damaged, foreign, io_error: the node must not start.
    Result<wal::RecoveryReport> boot();
    [[nodiscard]] bool serving() const { return raft_.has_value(); }
    /// Whether the log is recovered and durable, but the manifest does not list the partition yet.
    [[nodiscard]] bool awaits_listing() const { return !raft_ && wal_.open(); }
    /// Begins to serve if the log is recovered and the manifest lists the partition.
    void maybe_serve(Time now);
    /// The disk reported an error: no further message or acknowledgement may leave.
    [[nodiscard]] bool failed() const { return wal_.failed(); }

    // Events. Each one is fully performed before it returns; replies collect in output().
    void on_datagram(Time now, ByteSpan message);
    void on_disk_done(Time now, const DiskDone& done);
    void on_deadline(Time now);
    /// Appends one validated batch, stamped with its offset and epoch (P6 and P7 in one step).
    /// Requires leads(). The response follows the commit; for acks=1 it follows the write to the
    /// log.
    enum class Acks : std::uint8_t { none, leader, all };
    void produce(Time now, ByteSpan batch, Acks acks, const wal::ProducePart& part, Time deadline);
    /// Call before produce() with the producer of the batch; -1: none. If enough time has passed
    /// and another producer may expire because of it, appends an entry that records the elapsed
    /// time for all replicas (producer_state.h). Requires accepts_proposals().
    void mark_producer_clock(Time now, ProducerId producer);
    /// Answers a retry of a batch that is already in the log as the original is answered: at once
    /// if the batch meets the acks level, else when it does. base_offset -1: the offset is no
    /// longer known; the retry then waits for the current end of the log.
    void join(Time now, Offset base_offset, Acks acks, const wal::ProducePart& part, Time deadline);
    /// Closes the open group of the log and requests its sync.
    void flush() { wal_.flush(); }
    /// The node has changed hot_buffer_bytes. Drops the excess at once: a replica that was
    /// removed from its partition may never have another step.
    void on_memory_shared() {
        if (raft_ && !raft_->leadership().has_unsent_proposals()) {  // else finish_step() follows
            shed_payloads();
        }
    }
    /// Whether the topic or the tuning limits the size or the age of the records.
    [[nodiscard]] bool has_retention(const TopicConfig& topic) const {
        const BrokerTuning& tuning = env_.tuning.broker;
        return topic.retention_bytes != 0 || topic.retention_time != Duration{} ||
               tuning.retention_bytes != 0 || tuning.retention_time != Duration{};
    }
    /// Deletes the oldest records beyond those limits. Leader only.
    void enforce_retention(Instant now, const TopicConfig& topic);
    /// The broker is about to stop: leaders should choose another successor.
    void announce_stop() {
        hand_back_.reset();  // the stop chooses the successor that has most of the log
        if (raft_) {
            raft_->condition().leaving = true;
        }
    }
    // The steps of a graceful stop. Node decides when each one is complete.
    /// Closes the open group and remembers the current end of the log, up to which it must be
    /// synced.
    void begin_final_commit() {
        final_index_ = wal_.progress().last_index();
        wal_.flush();
    }
    /// Whether that part of the log is durable, except for entries that a new leader truncated.
    [[nodiscard]] bool finally_committed() const {
        return wal_.progress().flushed() >= std::min(final_index_, wal_.progress().last_index());
    }
    /// Writes the clean-shutdown mark once the log is idle. Returns whether the mark is durable.
    bool mark_clean() { return wal_.mark_clean(); }
    /// Compacts the log where possible and closes groups that are due. Call once per step, after
    /// all else.
    void finish_step(Time now);

    // Administration. Errors: not_leader; busy, while a request of the same kind is in progress or
    // the leader has not committed an entry of its own term; invalid.
    Result<void> transfer_leadership(Time now, BrokerId to);
    Result<void> change_members(Time now, const ChangeMembers& change,
                                raft::TargetQuorum quorum = raft::TargetQuorum::assumed);
    /// Requires that it leads.
    void cancel_change_unless(const std::vector<Member>& voters) {
        raft_->as_leader().cancel_change_unless(voters);
    }
    /// The same without a leader: see raft::Raft::force_members.
    Result<void> force_members(Time now, const ForceMembers& left);
    /// Deletes the records below offset `before`; -1: all committed records (KIP-107).
    Result<void> delete_records(Time now, Offset before);
    /// Appends the entry that deletes the partition. No record is accepted after it.
    Result<void> delete_partition(Time now);
    /// Whether the log holds such an entry, committed or not.
    [[nodiscard]] bool ending() const { return deletion_.has_value(); }
    /// Whether that entry is committed permanently and the log up to it is stored on this broker.
    [[nodiscard]] bool deleted() const {
        return deletion_ && raft_ && *deletion_ <= raft_->anchor() &&
               *deletion_ <= wal_.progress().flushed();
    }
    /// A peer reported that the partition was deleted: fails all pending requests.
    void abandon();
    /// Offers the leadership to the voter with the longest log. Returns whether there was a
    /// candidate; LeaderView::transferring() tells while the transfer is in progress.
    bool offer_leadership(Time now);
    /// Starts to prove that this replica still leads. Output::reads returns the result under
    /// `number`.
    Result<void> confirm_leadership(Time now, std::uint64_t number);

    /// Starts to read committed entries, about max_bytes from `first` on, from the files, for
    /// entries of which memory holds only the batch header. Output::read returns them under the
    /// number that this function returns.
    std::uint64_t read(LogIndex first, std::uint64_t max_bytes);

    struct Output {
        Fifo<wal::Reply> opened;
        std::vector<wal::ProducePart> unknown;    // fate unknown: leadership or entry lost
        std::vector<wal::ProducePart> timed_out;  // fate unknown, too; their append continues
        std::vector<raft::ReadReady> reads;       // leadership confirmed or lost
        std::vector<wal::EntriesRead> read;       // from the files
        bool watermark_moved = false;  // or leadership changed: serve parked fetches again
        bool stepped_down = false;     // implies watermark_moved

        [[nodiscard]] bool empty() const {
            return opened.empty() && unknown.empty() && timed_out.empty() && reads.empty() &&
                   read.empty() && !watermark_moved;
        }
    };
    [[nodiscard]] Output& output() { return output_; }

    [[nodiscard]] Time next_deadline() const {
        Time const deadline = earlier(wal_.next_deadline(), earliest_waiter_deadline_);
        return raft_ ? earlier(deadline, raft_->next_deadline()) : deadline;
    }
    [[nodiscard]] PartitionId partition() const { return info_.id; }
    /// Requires serving().
    [[nodiscard]] const raft::Raft& raft() const {
        CHECK(raft_.has_value());
        return *raft_;
    }
    [[nodiscard]] const wal::Wal& wal() const { return wal_; }
    [[nodiscard]] bool leads() const { return raft_ && raft_->is_leader(); }
    /// Whether a leader must reject records: its own disk is full, or one that a commit needs.
    [[nodiscard]] bool rejects_records() const {
        return wal_.space().is_short() || raft().leadership().needs_full_follower();
    }
    [[nodiscard]] BrokerId leader() const { return raft_ ? raft_->leader() : BrokerId{}; }
    [[nodiscard]] const partition::Offsets& offsets() const { return offsets_; }
    [[nodiscard]] const partition::ProducerState& producers() const { return producers_; }
    /// Offset after the last committed entry. Clients may see it only if watermark_known().
    [[nodiscard]] Offset high_watermark() const { return offsets_.end_of(raft_->commit()); }
    [[nodiscard]] bool watermark_known() const {
        return raft_ && raft_->leadership().has_own_commit();
    }
    /// The first readable record. Clients may see it only if watermark_known().
    [[nodiscard]] Offset log_start() const { return log_start_; }
    /// Of the committed batches from log_start() on: retention by size decides by it.
    [[nodiscard]] std::uint64_t retained_bytes() const { return retained_bytes_; }
    [[nodiscard]] bool has_waiters() const { return !waiters_.empty(); }

private:
    void start_raft(Time now);
    void shed_payloads() {
        const BrokerTuning& tuning = env_.tuning.broker;
        raft_->shed(wal_.progress().stored(), {tuning.hot_buffer_bytes, tuning.hot_entry_bytes,
                                               partition::batch_header_size_bytes});
    }
    /// Removes the entries of a leader's message that the log has no space for. Returns whether the
    /// rest is worth a reply (full_follower.cpp).
    [[nodiscard]] bool fit_to_disk(raft::Received& received) const;
    /// A leader whose disk is full transfers its leadership to a voter with free space.
    void maybe_transfer_when_full(Time now);
    /// A leader returns its leadership to the preferred replica (hand_back.h).
    void maybe_hand_back(Time now);
    /// Performs Raft's effects and takes the log's results until there are none. Most calls find
    /// nothing to do.
    void settle(Time now) {
        if (raft_ && !wal_.failed() &&
            (!raft_->ready().empty() || !wal_.outbox().empty() ||
             (!waiters_.empty() && waiters_.front().index <= raft_->commit()))) {
            settle_pending(now);
        }
    }
    /// The same if Raft had no input since the last settle(): then only the log can have news.
    void settle_log(Time now) {
        if (!wal_.outbox().empty()) {
            settle(now);
        }
    }
    void settle_pending(Time now);
    void perform(Time now);
    /// Hands over a reply whose promise opened.
    void open(wal::Reply&& reply);
    void cut(Time now, LogIndex first);
    void append_from(Time now, LogIndex first);
    /// Rebuilds the producers from the base state and the entries up to `last`.
    void refold_producers(LogIndex last);
    /// Rebuilds offsets, producers and log starts from the base state and the entries up to `last`.
    void rebuild_state(LogIndex last);
    // retention.cpp
    void fold(LogIndex index);
    void apply_committed(LogIndex last);
    void raise_log_start(Offset start);
    void move_log_start(Time now, Offset start);
    [[nodiscard]] Offset newest_log_start() const;
    /// Whether a full disk keeps new records out, so that waiting for them would free no space.
    [[nodiscard]] bool must_free_space() const;
    [[nodiscard]] bool is_idle_and_empty(Time now) const;
    [[nodiscard]] bool holds_deleted_records() const {
        return log_start_ > offsets_.end_of(raft_->log().start());
    }
    /// Whether a disk is full, and only control entries keep its last segment from removal.
    [[nodiscard]] bool is_full_without_records() const {
        return raft_->log().start() != LogIndex{} && log_start_ == offsets_.log_end() &&
               (wal_.space().is_short() || raft_->leadership().has_full_follower());
    }
    /// Requires holds_deleted_records() or is_full_without_records().
    void maybe_compact(Time now);
    void install();
    /// Returns whether the entries were read for a follower.
    bool deliver_to_raft(wal::EntriesRead& read);
    // proposals.cpp
    /// Lets the offsets of a log of the first release count records from now on. Requires that
    /// they do not yet.
    void maybe_count_records(Time now);
    void answer_committed();
    /// Ends all waiting requests with unknown fate.
    void end_waiters_unknown();
    void expire_waiters(Time now);
    void wait_for(LogIndex index, Offset base_offset, Acks acks, const wal::ProducePart& part,
                  Time deadline);
    /// The time since producer_clock_, in whole milliseconds.
    [[nodiscard]] std::int64_t unmarked_ms(Time now) const;

    PartitionInfo info_;
    ReplicaEnv env_;
    std::optional<HandBack> hand_back_;  // unless leaderships stay where they are
    OpIds ops_;
    wal::Wal wal_;
    std::optional<wal::Booted> booted_;  // until Raft starts from it
    std::optional<raft::Raft> raft_;     // once the log is open
    partition::Offsets offsets_;
    partition::ProducerState producers_;
    /// Leader only: the time up to here is in the log, or does not count because there was no
    /// leader.
    Time producer_clock_;
    Time appended_at_;           // the newest entry
    LogIndex final_index_;       // of begin_final_commit
    PartitionState base_state_;  // as of the start of Raft's log
    /// Uncommitted entries that move the start of the records.
    struct LogStart {
        LogIndex index;
        Offset offset;
    };
    std::deque<LogStart> log_starts_;
    std::deque<LogStart> raised_starts_;  // committed ones that may still be undone
    Offset log_start_;
    Offset anchored_start_;  // by the entries up to raft::Raft::anchor(), which are permanent
    LogIndex applied_;       // committed entries processed so far
    std::optional<LogIndex> deletion_;     // the first entry that deletes the partition
    std::uint64_t retained_bytes_ = 0;     // of applied batches from log_start_ on
    std::uint64_t deleted_bytes_ = 0;      // of the entries in the log before log_start_
    std::uint64_t hard_state_number_ = 0;  // the newest one handed to the log
    /// The first batch that retention keeps, so that a leader need not look it up after each step.
    struct OldestBatch {
        Offset log_start{-1};  // it is the first one while the log starts here
        std::int64_t latest_ms = 0;
    };
    OldestBatch oldest_batch_;
    /// Entries being read from the disk for a follower.
    struct ReadingBack {
        std::uint64_t number;  // of Wal::read()
        raft::ReadBack wanted;
    };
    std::vector<ReadingBack> reading_back_;
    Fifo<Waiter> waiters_;                           // ascending by index
    Time earliest_waiter_deadline_ = Time::never();  // no later than any waiter's
    raft::Received received_;
    Output output_;
};

/// Every datagram between brokers begins with cluster id (u64) and partition (u32).
inline constexpr std::size_t datagram_header_bytes = 12;

/// The header is followed by a Raft message, or by this byte alone: the sender has proof that the
/// partition was deleted.
inline constexpr std::byte deletion_notice{0xff};
constexpr bool is_deletion_notice(ByteSpan datagram) {
    return datagram.size() == datagram_header_bytes + 1 && datagram.back() == deletion_notice;
}

/// The first disk operation id of a partition, so that a completion can be routed to its replica.
constexpr std::uint64_t op_ids_start(PartitionId partition) {
    return std::uint64_t{partition.value()} << 40U;
}
constexpr PartitionId partition_of(OpId op) {
    return PartitionId{static_cast<std::uint32_t>(op.value() >> 40U)};
}

}  // namespace broker
