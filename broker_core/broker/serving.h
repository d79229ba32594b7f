// Serving: a replica whose log is open. It joins Raft and the log, and takes the requests of the
// node. Each of its jobs has a source:
//
//   effects.cpp       performs Raft's effects in one fixed order, and returns the log's results
//   proposals.cpp     appends batches, and answers them
//   retention.cpp     deletes records, and compacts the log
//   raft_control.cpp  transfers the leadership, and changes the members
#pragma once

#include "broker_core/base/fifo.h"
#include "broker_core/base/result.h"
#include "broker_core/broker/closing.h"
#include "broker_core/broker/hand_back.h"
#include "broker_core/broker/records.h"
#include "broker_core/broker/replica_env.h"
#include "broker_core/env/event.h"
#include "broker_core/env/instant.h"
#include "broker_core/partition/record_batch.h"
#include "broker_core/raft/raft.h"
#include "broker_core/wal/wal.h"

#include <cstdint>
#include <optional>
#include <vector>

namespace broker {

class Serving {
public:
    enum class Acks : std::uint8_t { none, leader, all };

    /// `hand_back`: nothing, if leaderships stay where they are.
    Serving(const PartitionEnv& env, raft::Config config, raft::Stored stored, Time now,
            wal::Wal& wal, Records& records, Closing& closing, std::optional<HandBack>& hand_back,
            ReplicaOutput& output)
        : env_{env},
          raft_{std::move(config), std::move(stored), now, env.probes},
          wal_{wal},
          records_{records},
          closing_{closing},
          hand_back_{hand_back},
          output_{output} {}

    [[nodiscard]] raft::Raft& raft() { return raft_; }
    [[nodiscard]] const raft::Raft& raft() const { return raft_; }
    /// Sends proposals, compacts the log and moves the leadership. Call once per step.
    void finish_step(Time now) {
        send_proposals(now);
        settle_log(now);
        if (holds_deleted_records() || is_full_without_records()) {
            maybe_compact(now);
        }
        review_leadership(now);
    }

    /// Performs Raft's effects and takes the log's results until there are none. Call after each
    /// input of Raft; most calls find nothing to do.
    void settle(Time now) {
        if (!wal_.failed() &&
            (!raft_.ready().empty() || !wal_.outbox().empty() || has_committed())) {
            settle_pending(now);
        }
    }
    /// The same if Raft had no input since the last settle(): then only the log can have news.
    void settle_log(Time now) {
        if (!wal_.outbox().empty()) {
            settle(now);
        }
    }
    /// Appends an entry to Raft's log and to the files. Requires that Raft accepts proposals.
    void propose(Time now, raft::Propose&& proposal) {
        raft_.as_leader().propose(std::move(proposal));
        settle(now);
    }
    /// Drops payloads beyond hot_buffer_bytes from memory. Messages are built from the log in
    /// memory, so all proposals must have been sent.
    void shed_payloads() {
        const BrokerTuning& tuning = env_.tuning.broker;
        raft_.shed(wal_.progress().stored(), {tuning.hot_buffer_bytes, tuning.hot_entry_bytes,
                                              partition::batch_header_size_bytes});
    }

    /// Ends all waiting requests with unknown fate.
    void end_unknown();
    void expire_waiters(Time now);
    [[nodiscard]] bool has_no_waiters() const { return waiters_.empty(); }
    [[nodiscard]] Time waiters_deadline() const { return earliest_deadline_; }

    /// Appends one validated batch, stamped with its offset and epoch (P6 and P7 in one step).
    /// Requires a leader. The response follows the commit; for acks=1 it follows the write to the
    /// log.
    void produce(Time now, ByteSpan batch, Acks acks, const wal::ProducePart& part, Time deadline);
    /// Call before produce() with the producer of the batch; -1: none. If enough time has passed
    /// and another producer may expire because of it, appends an entry that records the elapsed
    /// time for all replicas (producer_state.h). Requires that Raft accepts proposals.
    void mark_producer_clock(Time now, ProducerId producer);
    /// Answers a retry of a batch that is already in the log as the original is answered: at once
    /// if the batch meets the acks level, else when it does. base_offset -1: the offset is no
    /// longer known; the retry then waits for the current end of the log.
    void join(Time now, Offset base_offset, Acks acks, const wal::ProducePart& part, Time deadline);

    /// Whether the topic or the tuning limits the size or the age of the records.
    [[nodiscard]] bool has_retention(const TopicConfig& topic) const {
        const BrokerTuning& tuning = env_.tuning.broker;
        return topic.retention_bytes != 0 || topic.retention_time != Duration{} ||
               tuning.retention_bytes != 0 || tuning.retention_time != Duration{};
    }
    /// Deletes the oldest records beyond those limits. Leader only.
    void enforce_retention(Instant now, const TopicConfig& topic);
    // Deletions. Errors: not_leader; busy, until the leader has committed an entry of its own term,
    // or while it accepts no proposals; invalid.
    /// Deletes the records below offset `before`; -1: all committed records (KIP-107).
    Result<void> delete_records(Time now, Offset before);
    /// Appends the entry that deletes the partition. No record is accepted after it.
    Result<void> delete_partition(Time now);

    // Orders. Errors: not_leader; busy, while a request of the same kind is in progress or
    // the leader has not committed an entry of its own term; invalid.
    Result<void> transfer_leadership(Time now, BrokerId to);
    Result<void> change_members(Time now, const ChangeMembers& change,
                                raft::TargetQuorum quorum = raft::TargetQuorum::assumed);
    /// Requires that it leads.
    void cancel_change_unless(const std::vector<Member>& voters) {
        raft_.as_leader().cancel_change_unless(voters);
    }
    /// The same without a leader: see raft::Raft::force_members.
    Result<void> force_members(Time now, const ForceMembers& left);
    /// Offers the leadership to the voter with the longest log. Returns whether there was a
    /// candidate; LeaderView::transferring() tells while the transfer is in progress.
    bool offer_leadership(Time now);
    /// Starts to prove that this replica still leads. ReplicaOutput::reads returns the result under
    /// `number`.
    Result<void> confirm_leadership(Time now, std::uint64_t number);
    /// These entries have a copy outside the log, so a leader may replace them.
    void on_saved(const raft::Suffix& suffix) { raft_.condition().saved = suffix; }

private:
    /// The first batch that retention keeps, so that a leader need not look it up after each step.
    struct OldestBatch {
        Offset log_start{-1};  // it is the first one while the log starts here
        std::int64_t latest_ms = 0;
        std::uint64_t rewrites = 0;  // and while Records::rewrites() has this value
    };

    /// Identified by (index, term), never by index alone.
    struct Waiter {
        wal::ProducePart part;
        LogIndex index;
        Term term;
        Offset base_offset;
        Time deadline;
    };

    /// Entries being read from the disk for a follower.
    struct ReadingBack {
        std::uint64_t number;  // of Wal::read()
        raft::ReadBack wanted;
    };

    void settle_pending(Time now);
    void perform(Time now);
    void install();
    void truncate(Time now, LogIndex first);
    void append_from(Time now, LogIndex first);
    /// Hands over a reply whose promise opened.
    void open(wal::Reply&& reply);
    /// Returns whether the entries were read for a follower.
    bool deliver_to_raft(wal::EntriesRead& read);

    // Batches that wait for their commit
    /// The batch is the entry `index`. Only one with acks=all waits here, for its commit; the log
    /// holds the replies to the others.
    void wait_for(LogIndex index, Offset base_offset, Acks acks, const wal::ProducePart& part,
                  Time deadline);
    void answer_committed();
    [[nodiscard]] bool has_committed() const {
        return !waiters_.empty() && waiters_.front().index <= raft_.commit();
    }

    // proposals.cpp
    /// Sends the proposals of this step to the followers.
    void send_proposals(Time now) {
        if (!records_.offsets().counts_records()) {
            maybe_count_records(now);
        }
        if (raft_.leadership().has_unsent_proposals()) {
            raft_.as_leader().send_proposals(now);
            settle(now);
        }
    }
    /// Lets the offsets count records from now on. Requires that they do not yet: the log is of the
    /// first release, and this term has begun with a forced configuration.
    void maybe_count_records(Time now);
    /// The time up to here is in the log, or does not count because this replica did not lead.
    [[nodiscard]] Time producer_clock() const {
        return std::max(marked_until_, leadership_changed_at_);
    }
    /// The time since producer_clock(), in whole milliseconds.
    [[nodiscard]] std::int64_t unmarked_ms(Time now) const;

    // retention.cpp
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
               (wal_.is_short_of_space() || raft_.leadership().has_full_follower());
    }
    /// Requires holds_deleted_records() or is_full_without_records().
    void maybe_compact(Time now);

    // raft_control.cpp
    void review_leadership(Time now) {
        raft_.condition().full = wal_.is_short_of_space();
        if (raft_.condition().full) {
            maybe_transfer_when_full(now);
        }
        if (hand_back_ && raft_.is_leader()) {
            maybe_hand_back(now);
        }
    }
    /// A leader whose disk is full transfers its leadership to a voter with free space.
    void maybe_transfer_when_full(Time now);
    /// A leader returns its leadership to the preferred replica (hand_back.h).
    void maybe_hand_back(Time now);

    const PartitionEnv& env_;
    raft::Raft raft_;
    wal::Wal& wal_;
    Records& records_;
    Closing& closing_;
    std::optional<HandBack>& hand_back_;
    ReplicaOutput& output_;
    std::uint64_t hard_state_number_ = 0;  // the newest one handed to the log
    std::vector<ReadingBack> reading_back_;
    Time leadership_changed_at_;  // when this replica last began or ceased to lead
    Time appended_at_;            // when the log got its newest entry

    // Batches that wait for their commit
    Fifo<Waiter> waiters_;                    // ascending by index
    Time earliest_deadline_ = Time::never();  // no later than any waiter's

    // proposals.cpp
    Time marked_until_;  // by mark_producer_clock()

    // retention.cpp
    OldestBatch oldest_batch_;

    // raft_control.cpp
    Term led_term_;             // the last leadership that hand_back_ knows of
    Member preferred_;          // kept, because each step of a leader needs it
    LogIndex preferred_since_;  // the configuration that it belongs to
};

}  // namespace broker
