// One Raft node of one partition as a pure state machine: step(now, input), then ready().
//
// It has no disk, network or clock. Everything to be stored, sent and applied is in Ready, which
// the broker performs in a fixed order (Raft paper, figure 2, and thesis chapters 3, 4, 6.4 and
// 9.6).
//
// Storage is asynchronous. Appended entries count for this node only after step() received the
// log's proof, DurableLog; a vote counts only after DurableVote. Messages that rely on stored state
// leave this machine sealed, and only the log can open them.
//
// This class applies the rule for terms and routes each input. Its parts use only those above them:
//
//   Ballot         currentTerm and votedFor
//   ReplicatedLog  log[] and commitIndex, with the Membership that the log names
//   Outbox         addresses and seals messages
//   Receiver       the receiver of AppendEntries and InstallSnapshot
//   Leader         exists for one term: Peers (nextIndex[] and matchIndex[]), Replication (sends
//                  and commits), MemberChange and ReadIndex
//   Election       RequestVote, and the role: follower, candidate or Leader
#pragma once

#include "broker_core/base/check.h"
#include "broker_core/base/hard_state.h"
#include "broker_core/base/probes.h"
#include "broker_core/base/result.h"
#include "broker_core/base/sealed.h"
#include "broker_core/raft/ballot.h"
#include "broker_core/raft/config.h"
#include "broker_core/raft/election.h"
#include "broker_core/raft/leader.h"
#include "broker_core/raft/leader_view.h"
#include "broker_core/raft/outbox.h"
#include "broker_core/raft/ready.h"
#include "broker_core/raft/receiver.h"
#include "broker_core/raft/replicated_log.h"

#include <variant>
#include <vector>

namespace broker::raft {

/// The durable state that a node restarts from.
struct Stored {
    HardState hard_state;
    Snapshot snapshot;           // index 0: none
    std::vector<Entry> entries;  // after the snapshot and `heads`
    EntryHeads heads;            // of the oldest entries after the snapshot
};

/// The deadline passed.
struct Tick {};
using Input = std::variant<Tick, const Received*, DurableLog, DurableVote>;

class Raft {
public:
    /// Starts as a follower.
    Raft(Config config, Stored stored, Time now, Probes& probes);
    Raft(const Raft&) = delete;  // its parts refer to each other
    Raft& operator=(const Raft&) = delete;

    void step(Time now, const Input& input);
    /// Takes proposals, reads, transfers and changes of members. Requires is_leader().
    [[nodiscard]] Leader& as_leader() {
        CHECK(is_leader());
        return *election_.as_leader();
    }
    /// Forces a configuration of some of the current voters, including this node, or of this node
    /// alone: a learner may have the best log, and damage may have taken a promotion. The operator
    /// declares that the other voters are lost permanently: their disks must never vote again.
    /// Elections use `target` at once, in memory only, and need the votes of all its members. The
    /// elected leader writes `target` as the first entry of its term; from then on it is an
    /// ordinary configuration. The term jumps beyond any that the lost voters may have reached
    /// by elections, and beyond `highest_term`, which may stem from an earlier forced one.
    /// Entries that only they held are lost, even committed ones. Repeating the call with the same
    /// target is no error. Errors: busy, while a leader is heard (then no force is needed);
    /// invalid. Source: unclean election of KIP-966; CockroachDB loss of quorum recovery.
    Result<void> force_members(Time now, Configuration target, Term highest_term = {});
    [[nodiscard]] Condition& condition() { return condition_; }
    // See ReplicatedLog for these three, and for commit(), stable() and anchor().
    [[nodiscard]] Snapshot snapshot_at(LogIndex index, Bytes state) const {
        return log_.snapshot_at(index, std::move(state));
    }
    void compact(Snapshot snapshot) { log_.compact(std::move(snapshot)); }
    void shed(LogIndex stored, const PayloadMemory& limit) { log_.shed(stored, limit); }

    /// The effects of all steps since the last call. The caller performs and then clears them.
    [[nodiscard]] Ready& ready() { return ready_; }
    [[nodiscard]] Time next_deadline() const { return election_.next_deadline(); }

    [[nodiscard]] Term term() const { return ballot_.term(); }
    [[nodiscard]] const Role& role() const { return election_.role(); }
    [[nodiscard]] bool is_leader() const { return election_.is_leader(); }
    /// The leader of this term, if this node knows it; else 0.
    [[nodiscard]] BrokerId leader() const { return election_.leader(); }
    [[nodiscard]] const Log& log() const { return log_.entries(); }
    [[nodiscard]] LogIndex commit() const { return log_.commit(); }
    [[nodiscard]] LogIndex stable() const { return log_.stable(); }
    [[nodiscard]] LogIndex anchor() const { return log_.anchor(); }
    [[nodiscard]] const Configuration& configuration() const { return log_.configuration(); }
    /// Whether this node follows a leader, and is behind it (Receiver).
    [[nodiscard]] bool is_catching_up(Time now) const {
        return !is_leader() && leader() != BrokerId{} && receiver_.is_behind(now);
    }

    [[nodiscard]] const Ballot& ballot() const { return ballot_; }
    [[nodiscard]] const Membership& membership() const { return log_.membership(); }
    [[nodiscard]] const Election& election() const { return election_; }
    [[nodiscard]] LeaderView leadership() const { return {std::get_if<Leader>(&role()), log_}; }

private:
    void on_tick(Time now);
    void on_message(Time now, const Received& received);
    /// Handles the term of a message. Returns whether the message is to be processed further.
    bool settle_term(Time now, const Message& message);
    void dispatch(Time now, const Received& received);

    Config config_;
    Probes& probes_;
    Condition condition_;
    Ready ready_;
    Ballot ballot_;
    ReplicatedLog log_;
    Outbox outbox_;
    Receiver receiver_;
    Election election_;
};

}  // namespace broker::raft
