// LeaderView: answers the broker's questions about a node's leadership. A node in another role has
// no followers, and accepts nothing.
#pragma once

#include "broker_core/raft/leader.h"
#include "broker_core/raft/peers.h"
#include "broker_core/raft/replicated_log.h"

#include <cstdint>
#include <optional>

namespace broker::raft {

/// Valid until the next input of the node.
class LeaderView {
public:
    /// `leader`: nullptr, if the node does not lead.
    LeaderView(const Leader* leader, const ReplicatedLog& log) : leader_{leader}, log_{log} {}

    /// False on a leader that is about to hand over, or is no voter.
    [[nodiscard]] bool accepts_proposals() const {
        return leader_ != nullptr && leader_->accepts_proposals();
    }
    [[nodiscard]] bool has_unsent_proposals() const {
        return leader_ != nullptr && leader_->has_unsent_proposals();
    }
    [[nodiscard]] bool transferring() const { return leader_ != nullptr && leader_->transfer(); }
    /// See Replication::has_own_commit().
    [[nodiscard]] bool has_own_commit() const {
        return leader_ != nullptr && leader_->replication().has_own_commit();
    }
    /// Payload bytes of the entries after the commit index, inherited ones included.
    [[nodiscard]] std::uint64_t uncommitted_bytes() const {
        return leader_ != nullptr ? leader_->replication().uncommitted_bytes() : 0;
    }

    /// Whether this leader heard the member lately (Contact).
    [[nodiscard]] bool hears(const Member& member) const;
    /// The number of voters in sync (Peers), this node included.
    [[nodiscard]] std::size_t voters_in_sync() const;
    [[nodiscard]] Standing standing_of(const Member& voter) const;
    /// The number of voters that store the log up to `index`, as far as this leader knows.
    [[nodiscard]] std::size_t copies_of(LogIndex index) const;

    /// Whether the leadership could go to another voter at once, as far as this leader knows: that
    /// one is in sync, has free space, and does not stop.
    [[nodiscard]] bool could_lead(const Member& voter) const;
    /// See Peers::best_successor().
    [[nodiscard]] std::optional<BrokerId> best_successor() const;
    /// The same, but only a voter that reported free space.
    [[nodiscard]] std::optional<BrokerId> successor_with_space() const;
    /// Whether this node leads a member whose disk is full; and hears no quorum without those.
    [[nodiscard]] bool has_full_follower() const;
    [[nodiscard]] bool needs_full_follower() const;

    /// Whether a snapshot is being sent to a member that was heard lately.
    [[nodiscard]] bool sends_snapshot() const;
    /// The last permanently committed entry that can be compacted without another snapshot for a
    /// member that is catching up after one (Progress).
    [[nodiscard]] LogIndex compactable() const;

private:
    [[nodiscard]] const Peer* find(const Member& member) const {
        return leader_ != nullptr ? leader_->peers().find(member) : nullptr;
    }

    const Leader* leader_;
    const ReplicatedLog& log_;
};

}  // namespace broker::raft
