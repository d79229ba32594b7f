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
// raft.cpp applies the rule for terms and routes each input, election.cpp changes the role, and
// receiver.cpp is the follower's side of the log. They use these classes:
//
//   Ballot         currentTerm and votedFor
//   ReplicatedLog  log[] and commitIndex, with the Membership that the log names
//   Outbox         addresses and seals messages
//   Leader         exists for one term, with Peers (nextIndex[] and matchIndex[]) and Replication
//                  (sends and commits)
#pragma once

#include "broker_core/base/check.h"
#include "broker_core/base/hard_state.h"
#include "broker_core/base/probes.h"
#include "broker_core/base/random.h"
#include "broker_core/base/result.h"
#include "broker_core/base/sealed.h"
#include "broker_core/raft/ballot.h"
#include "broker_core/raft/config.h"
#include "broker_core/raft/leader.h"
#include "broker_core/raft/leader_view.h"
#include "broker_core/raft/message.h"
#include "broker_core/raft/outbox.h"
#include "broker_core/raft/ready.h"
#include "broker_core/raft/replicated_log.h"

#include <cstdint>
#include <optional>
#include <span>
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

struct Follower {
    BrokerId leader;  // 0: unknown
    Time election_deadline;
    Time leader_heard = Time{INT64_MIN / 2};  // last message from the leader of this term
};
/// Requests pre-votes for the next term without entering it.
struct PreCandidate {
    std::vector<Member> granted;  // by member, so that a duplicated reply counts once
    Time election_deadline;
};
struct Candidate {
    std::vector<Member> granted;
    Time election_deadline;
    bool asked = false;  // its leader wants to hand over
};
/// Each role holds the state that exists only in that role.
using Role = std::variant<Follower, PreCandidate, Candidate, Leader>;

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
        return *std::get_if<Leader>(&role_);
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

    [[nodiscard]] Term term() const { return ballot_.term(); }
    [[nodiscard]] const Log& log() const { return log_.entries(); }
    [[nodiscard]] LogIndex commit() const { return log_.commit(); }
    [[nodiscard]] LogIndex stable() const { return log_.stable(); }
    [[nodiscard]] LogIndex anchor() const { return log_.anchor(); }
    [[nodiscard]] const Configuration& configuration() const { return log_.configuration(); }
    /// Whether this node follows a leader, and is behind it.
    [[nodiscard]] bool is_catching_up(Time now) const {
        return !is_leader() && leader() != BrokerId{} && is_behind(now);
    }

    [[nodiscard]] const Ballot& ballot() const { return ballot_; }
    [[nodiscard]] const Membership& membership() const { return log_.membership(); }
    [[nodiscard]] LeaderView leadership() const { return {std::get_if<Leader>(&role()), log_}; }

    [[nodiscard]] const Role& role() const { return role_; }
    [[nodiscard]] bool is_leader() const { return std::holds_alternative<Leader>(role_); }
    /// The leader of this term, if this node knows it; else 0.
    [[nodiscard]] BrokerId leader() const {
        if (const auto* const follower = std::get_if<Follower>(&role_)) {
            return follower->leader;
        }
        return is_leader() ? config_.self.id : BrokerId{};
    }
    [[nodiscard]] Time next_deadline() const;
    /// Whether this node knows the term of a forced configuration that its log lacks. It must not
    /// campaign: while former voters copy the forced leader's log, they may form a quorum again.
    [[nodiscard]] bool is_fenced() const;
    [[nodiscard]] bool is_electable() const;

private:
    /// An append that arrived before its predecessor: datagrams overtake each other, and rejecting
    /// each of them would cost a round trip. Only appends of the current term are held.
    struct Held {
        Message message;
        std::vector<Entry> entries;
    };
    static constexpr std::size_t held_capacity_min = 64;
    /// A snapshot being received, identified by its sender's term and its last entry.
    struct Incoming {
        Term term;
        LogIndex index;
        Term log_term;
        std::uint64_t total = 0;
        Bytes bytes;
    };

    void on_tick(Time now);
    void on_message(Time now, const Received& received);
    /// Handles the term of a message. Returns whether the message is to be processed further.
    bool settle_term(Time now, const Message& message);
    void dispatch(Time now, const Received& received);

    // receiver.cpp
    /// Forgets all that holds only for the leader of the former term.
    void forget_former_leader();
    void on_append(Time now, const Received& received);
    void on_heartbeat(Time now, const Message& message);
    void on_snapshot(const Received& received);
    /// Whether the log has lacked committed entries for an election timeout or since the start. A
    /// follower under load lacks those in flight only for moments.
    [[nodiscard]] bool is_behind(Time now) const {
        return lacks_committed_ && now >= up_to_date_until_;
    }
    /// Returns false if the log lacks the entry before the append.
    bool apply_append(const Message& message, std::span<const EntryView> entries);
    /// Whether the entries of the conflict may go now. If not, the broker learns of them, and the
    /// leader repeats its message.
    bool may_drop(Conflict conflict);
    /// Returns false if the append is empty, or too many are held.
    bool hold(const Received& received);
    void apply_held();
    /// Rejects a message because the log does not match the leader's at `index`, where the leader
    /// has an entry of message.log_term. The reply names the last index where the logs may match.
    void refuse(const Message& message, LogIndex index);
    /// Confirms the entries up to `index`, once they are durable.
    void confirm(const Message& message, LogIndex index);
    void note_leader_commit(Time now, LogIndex committed);

    // election.cpp
    /// `leader` 0: unknown.
    void become_follower(Time now, Term term, BrokerId leader);
    /// Follows the sender of an append, a heartbeat or a chunk of the current term.
    void follow(Time now, const Message& message);
    /// next_deadline() has passed, and this node does not lead.
    void on_timeout(Time now);
    void on_timeout_now(Time now);
    void on_vote_request(Time now, const Message& message);
    void on_pre_vote_reply(Time now, const Message& message);
    void on_vote_reply(Time now, const Message& message);
    void on_vote_durable(Time now, const DurableVote& durable);
    /// Whether this node leads, or has heard its leader within an election timeout.
    [[nodiscard]] bool leader_is_heard(Time now) const;
    void campaign(Time now);
    [[nodiscard]] bool may_campaign() const;
    /// Becomes a follower without a leader, in the same term.
    void wait_for_leader(Time now);
    void become_pre_candidate(Time now);
    void become_candidate(Time now, bool force);
    void become_leader(Time now);
    void begin_term(Term term);
    /// Sends the request to all other voters, with the end of this node's log.
    void request_votes(Message request, LogIndex durable_first);
    void count_vote(Time now, const Member& voter);
    void note_needed_vote(Time now, LogIndex candidates_last);
    Time draw_election_deadline(Time now);

    Config config_;
    Probes& probes_;
    Condition condition_;
    Ready ready_;
    Ballot ballot_;
    ReplicatedLog log_;
    Outbox outbox_;

    // receiver.cpp
    LogIndex verified_;  // the log is known to match the leader of this term up to here
    std::vector<Held> held_;
    std::optional<Incoming> incoming_;
    bool lacks_committed_ = false;  // by the last append or heartbeat of a leader
    Time up_to_date_until_;         // an election timeout after it last lacked no such entry
    std::uint64_t conflicts_ = 0;

    // election.cpp
    Random random_;
    Role role_;
    /// A candidate with an older log asked for this node's vote, though this node's own log gives
    /// it none. Reset when a leader is heard.
    bool vote_is_needed_ = false;
    BrokerId last_heard_;  // the last other leader, of whatever term; 0: none since it led or began
    std::optional<std::uint64_t> conflicts_when_elected_;  // conflicts_, for a probe
};

}  // namespace broker::raft
