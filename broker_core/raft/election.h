// Election: the role of a node, and every change of it (Raft paper 5.2 and figure 4; thesis 9.6).
//
//   follower -> pre-candidate -> candidate -> leader, and from each of them back to follower
//
// Elections use pre-vote and randomised timeouts. A node that hears a leader rejects vote requests,
// unless that leader itself requested the election to transfer its leadership.
#pragma once

#include "broker_core/base/probes.h"
#include "broker_core/base/random.h"
#include "broker_core/base/sealed.h"
#include "broker_core/raft/ballot.h"
#include "broker_core/raft/config.h"
#include "broker_core/raft/leader.h"
#include "broker_core/raft/outbox.h"
#include "broker_core/raft/receiver.h"
#include "broker_core/raft/replicated_log.h"

#include <cstdint>
#include <optional>
#include <variant>
#include <vector>

namespace broker::raft {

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

class Election {
public:
    /// Starts as a follower. Only a Leader changes `log`.
    Election(const Config& config, const Condition& condition, Ballot& ballot, ReplicatedLog& log,
             Receiver& receiver, Outbox& outbox, Probes& probes, Time now);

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

    [[nodiscard]] const Role& role() const { return role_; }
    /// nullptr, if this node does not lead.
    [[nodiscard]] Leader* as_leader() { return std::get_if<Leader>(&role_); }
    [[nodiscard]] bool is_leader() const { return std::holds_alternative<Leader>(role_); }
    /// The leader of this term, if this node knows it; else 0.
    [[nodiscard]] BrokerId leader() const {
        if (const auto* const follower = std::get_if<Follower>(&role_)) {
            return follower->leader;
        }
        return is_leader() ? config_.self.id : BrokerId{};
    }
    /// Whether this node leads, or has heard its leader within an election timeout.
    [[nodiscard]] bool leader_is_heard(Time now) const;
    [[nodiscard]] Time next_deadline() const;
    /// Whether this node knows the term of a forced configuration that its log lacks. It must not
    /// campaign: while former voters copy the forced leader's log, they may form a quorum again.
    [[nodiscard]] bool is_fenced() const;
    [[nodiscard]] bool is_electable() const;

private:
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

    const Config& config_;
    const Condition& condition_;
    Ballot& ballot_;
    ReplicatedLog& log_;
    Receiver& receiver_;
    Outbox& outbox_;
    Probes& probes_;
    Random random_;
    Role role_;
    /// A candidate with an older log asked for this node's vote, though this node's own log gives
    /// it none. Reset when a leader is heard.
    bool vote_is_needed_ = false;
    BrokerId last_heard_;  // the last other leader, of whatever term; 0: none since it led or began
    std::optional<std::uint64_t> conflicts_when_elected_;  // Receiver::conflicts(), for a probe
};

}  // namespace broker::raft
