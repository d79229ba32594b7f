// Effects: joins Raft and the log of a replica. perform() carries out Raft's effects in one fixed
// order, and the results of the log return to Raft as its inputs.
#pragma once

#include "broker_core/broker/closing.h"
#include "broker_core/broker/records.h"
#include "broker_core/broker/replica_env.h"
#include "broker_core/broker/waiters.h"
#include "broker_core/partition/record_batch.h"
#include "broker_core/raft/raft.h"
#include "broker_core/wal/wal.h"

#include <cstdint>
#include <vector>

namespace broker {

class Effects {
public:
    Effects(const PartitionEnv& env, raft::Raft& raft, wal::Wal& wal, Records& records,
            Waiters& waiters, Closing& closing, ReplicaOutput& output)
        : env_{env},
          raft_{raft},
          wal_{wal},
          records_{records},
          waiters_{waiters},
          closing_{closing},
          output_{output} {}

    /// Performs Raft's effects and takes the log's results until there are none. Call after each
    /// input of Raft; most calls find nothing to do.
    void settle(Time now) {
        if (!wal_.failed() &&
            (!raft_.ready().empty() || !wal_.outbox().empty() || waiters_.has_committed())) {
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

    /// When this replica last began or ceased to lead.
    [[nodiscard]] Time leadership_changed_at() const { return leadership_changed_at_; }
    /// When the log got its newest entry.
    [[nodiscard]] Time appended_at() const { return appended_at_; }

private:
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

    const PartitionEnv& env_;
    raft::Raft& raft_;
    wal::Wal& wal_;
    Records& records_;
    Waiters& waiters_;
    Closing& closing_;
    ReplicaOutput& output_;
    std::uint64_t hard_state_number_ = 0;  // the newest one handed to the log
    std::vector<ReadingBack> reading_back_;
    Time leadership_changed_at_;
    Time appended_at_;
};

}  // namespace broker
