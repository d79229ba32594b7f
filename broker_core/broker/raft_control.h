// RaftControl: decides who leads a partition and who its members are. It passes orders on to Raft,
// and transfers the leadership away from a full disk and back to the preferred replica.
#pragma once

#include "broker_core/base/result.h"
#include "broker_core/broker/effects.h"
#include "broker_core/broker/hand_back.h"
#include "broker_core/broker/replica_env.h"
#include "broker_core/env/event.h"
#include "broker_core/raft/raft.h"
#include "broker_core/wal/wal.h"

#include <cstdint>
#include <optional>
#include <vector>

namespace broker {

class RaftControl {
public:
    /// `hand_back`: nothing, if leaderships stay where they are.
    RaftControl(const PartitionEnv& env, raft::Raft& raft, const wal::Wal& wal, Effects& effects,
                std::optional<HandBack>& hand_back)
        : env_{env}, raft_{raft}, wal_{wal}, effects_{effects}, hand_back_{hand_back} {}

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

    void finish_step(Time now) {
        raft_.condition().full = wal_.space().is_short();
        if (raft_.condition().full) {
            maybe_transfer_when_full(now);
        }
        if (hand_back_ && raft_.is_leader()) {
            maybe_hand_back(now);
        }
    }

private:
    /// A leader whose disk is full transfers its leadership to a voter with free space.
    void maybe_transfer_when_full(Time now);
    /// A leader returns its leadership to the preferred replica (hand_back.h).
    void maybe_hand_back(Time now);

    const PartitionEnv& env_;
    raft::Raft& raft_;
    const wal::Wal& wal_;
    Effects& effects_;
    std::optional<HandBack>& hand_back_;
    Term led_term_;                    // the last leadership that hand_back_ knows of
    std::vector<BrokerId> voter_ids_;  // kept, because each step of a leader needs them
};

}  // namespace broker
