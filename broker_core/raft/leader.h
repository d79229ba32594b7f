// Leader: one term of leadership. It takes the broker's requests, and decides when the term ends.
//
// A leader steps down if it hears no quorum for an election timeout, if its own disk stalls while a
// quorum of the others stores its entries, or once its removal is committed. It also hands over on
// request (thesis 3.10). leader.cpp explains changes of members and reads.
#pragma once

#include "broker_core/base/probes.h"
#include "broker_core/base/result.h"
#include "broker_core/raft/config.h"
#include "broker_core/raft/outbox.h"
#include "broker_core/raft/peers.h"
#include "broker_core/raft/ready.h"
#include "broker_core/raft/replicated_log.h"
#include "broker_core/raft/replication.h"

#include <cstdint>
#include <optional>
#include <vector>

namespace broker::raft {

/// A client batch, or a control entry of the layer above Raft.
struct Propose {
    Bytes payload;
    bool control = false;
};

/// A leader does not change its own role: if its tenure ends, the caller makes it a follower.
enum class [[nodiscard]] Tenure : std::uint8_t { continues, ends };

/// Whether a change of voters first waits until a majority of its target answers and holds the log.
/// Without that majority, the joint configuration can neither commit nor be taken back.
enum class TargetQuorum : std::uint8_t { assumed, verified };

class Leader {
public:
    /// A change of members that waits: for its new voters to catch up as learners, or for the
    /// quorum of its target.
    struct Joining {
        Configuration target;
        TargetQuorum quorum = TargetQuorum::assumed;
        LogIndex round_end;  // the index they must reach
        Time round_deadline;
        std::uint64_t heartbeat_round = 0;  // that the quorum must answer
    };

    struct Transfer {
        Member to;
        Time deadline;
        // The target shows that it can take over: it answers a heartbeat of this round, and stores
        // the log up to `end`. Only then does the leader reject proposals.
        std::uint64_t round = 0;
        LogIndex end;
        bool is_shown = false;
        bool told = false;  // timeout_now was sent
    };

    Leader(const Config& config, Term term, std::optional<FormerLeader> former, Time now,
           ReplicatedLog& log, Outbox& outbox, Probes& probes);
    Leader(const Leader&) = delete;  // its parts refer to each other
    Leader& operator=(const Leader&) = delete;

    // Requests of the broker
    /// Appends the proposal. Requires accepts_proposals(). send_proposals() sends it to the
    /// followers: one append carries all proposals of a broker's step (thesis 10.2.2, batching).
    void propose(Propose&& proposal);
    void send_proposals(Time now);
    /// Starts a change of members, through a joint configuration if voters change; its next steps
    /// follow as entries commit. A new voter that lacks committed entries joins as a learner, and
    /// the change waits until it has caught up. The waiting change is dropped if another one is
    /// requested or this leadership ends; the new member then remains a learner. Errors:
    /// busy, while a change is in progress or no entry of this term is committed
    /// (Ongaro's single-server bug of 2015); invalid.
    Result<void> change_members(Time now, Configuration target,
                                TargetQuorum quorum = TargetQuorum::assumed);
    /// Drops a waiting change with a verified quorum, unless it leads to these voters.
    void cancel_change_unless(const std::vector<Member>& voters);
    /// Transfers the leadership to a voter once its log is complete. Proposals are rejected
    /// from when that voter has shown that it can take over. The transfer is abandoned after
    /// transfer_timeout. Errors: busy, invalid.
    Result<void> transfer_leadership(Time now, BrokerId to);
    /// Requests an index that covers everything committed so far. Ready::reads returns it once a
    /// quorum has confirmed this leader. Errors: busy, while no entry of this term is committed.
    Result<void> read_index(std::uint64_t id);
    /// Passes the entries read for a ReadBack: those from its `first` on, or none if the log no
    /// longer has them. The broker must answer every ReadBack of this term; the leader ignores a
    /// result that it no longer needs.
    void take_read_back(const ReadBack& wanted, std::vector<Entry> entries) {
        replication_.take_read_back(wanted, std::move(entries));
    }

    // Events of its node
    /// Appends and sends the control entry that starts the term.
    void begin(Bytes payload);
    Tenure on_tick(Time now);
    /// Takes a reply of this term to an append, a heartbeat or a chunk.
    void on_reply(Time now, const Message& message);
    void on_durable() { replication_.advance_commit(); }
    /// Advances a change of members and a transfer. Call after each event.
    Tenure advance(Time now);
    /// Ends all that waits for this leader, which is about to follow in `term`. Returns whether a
    /// transfer has succeeded.
    bool resign(Term term);

    [[nodiscard]] Time next_deadline() const {
        Time const deadline = earlier(next_heartbeat_, peers_.period_end());
        return transfer_ ? earlier(deadline, transfer_->deadline) : deadline;
    }
    /// The entry that removes a leader is its last one, so its commit leaves a complete successor.
    [[nodiscard]] bool accepts_proposals() const {
        return !(transfer_ && transfer_->is_shown) && log_.membership().is_voter();
    }
    [[nodiscard]] bool has_unsent_proposals() const { return proposals_unsent_; }
    [[nodiscard]] const Peers& peers() const { return peers_; }
    [[nodiscard]] const Replication& replication() const { return replication_; }
    [[nodiscard]] bool has_waiting_reads() const { return !reads_.empty(); }
    [[nodiscard]] const std::optional<Transfer>& transfer() const { return transfer_; }

    [[nodiscard]] const std::optional<Joining>& joining() const { return joining_; }

private:
    struct Read {
        std::uint64_t id;
        LogIndex index;
        std::uint64_t round;
    };

    /// How long the next entry has been waiting for this node's own log.
    struct OwnLog {
        LogIndex stable;
        std::int64_t heartbeats = 0;    // sent while it waited
        std::optional<Time> leaves_at;  // it tries to transfer its leadership until then
    };

    Tenure check_quorum(Time now);
    /// Call once per heartbeat.
    Tenure check_own_disk(Time now);
    Tenure advance_change(Time now);
    void leave_group();
    void advance_transfer(Time now);
    void send_timeout_now(const Member& successor);

    // Changes of members
    /// Begins the waiting change once its new voters have caught up. Returns whether it began.
    bool maybe_promote(Time now);
    /// Requires a joint configuration that is committed permanently.
    void leave_joint();
    void begin_catch_up_round(Time now);
    /// Whether each voter of `target` is a voter already or holds the log up to `index`.
    [[nodiscard]] bool may_vote(const Configuration& target, LogIndex index) const;
    [[nodiscard]] bool has_target_quorum() const;
    void begin_change(Configuration target);
    void append_configuration(const Configuration& configuration);

    // Reads
    /// Call when a peer has answered a newer round of heartbeats.
    void confirm_reads();
    /// The leadership ends.
    void lose_reads();

    const Config& config_;
    const ReplicatedLog& log_;
    Outbox& outbox_;
    Probes& probes_;
    Peers peers_;
    Replication replication_;
    Time next_heartbeat_;
    bool proposals_unsent_ = false;
    std::optional<Transfer> transfer_;
    OwnLog own_log_;

    // Changes of members
    std::optional<Joining> joining_;

    // Reads
    std::vector<Read> reads_;  // ascending by round
};

}  // namespace broker::raft
