// The roles of a Raft node, each with the state that exists only in that role.
#pragma once

#include "broker_core/base/ids.h"
#include "broker_core/base/time.h"
#include "broker_core/raft/configuration.h"
#include "broker_core/raft/progress.h"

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
/// Requests pre-votes for `term() + 1` without increasing the term.
struct PreCandidate {
    std::vector<Member> granted;  // by member, so that a duplicated reply counts once
    Time election_deadline;
};
struct Candidate {
    std::vector<Member> granted;
    Time election_deadline;
    bool asked = false;  // its leader wants to hand over
};
/// Whether a change of voters first waits until a majority of its target answers and holds the log.
/// Without that majority, the joint configuration can neither commit nor be taken back.
enum class TargetQuorum : std::uint8_t { assumed, verified };

struct Leader {
    struct Peer {
        Member member;
        Progress progress;
    };
    struct Transfer {
        Member to;
        Time deadline;
        bool told = false;  // timeout_now was sent
    };
    /// A change of members that waits: for its new voters to catch up as learners, or for the
    /// quorum of its target.
    struct Joining {
        Configuration target;
        TargetQuorum quorum = TargetQuorum::assumed;
        LogIndex round_end;  // the index they must reach
        Time round_deadline;
        std::uint64_t heartbeat_round = 0;  // that the quorum must answer
    };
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
    std::vector<Peer> peers;  // all members except this one, ascending
    LogIndex first_own;       // index of the no-op that started the term
    LogIndex in_sync_end;     // voters in sync store the log up to here
    LogIndex end_at_check;    // of this log, when the quorum was last checked
    /// Until the first check of the quorum: the leader that it replaced, and whether that one fell
    /// silent. Nothing: it cannot tell how the voters were before.
    struct Former {
        BrokerId leader;
        bool silent = false;
    };
    std::optional<Former> former;
    Time next_heartbeat;
    Time quorum_check;
    std::optional<Transfer> transfer;
    std::optional<Joining> joining;
    /// Heartbeats carry it, and replies echo it. Each read, probe and chunk begins a new round, so
    /// that a reply shows whether its heartbeat left after them.
    std::uint64_t round = 0;
    std::vector<Read> reads;  // ascending by round
    OwnLog own_log;
};
using Role = std::variant<Follower, PreCandidate, Candidate, Leader>;

}  // namespace broker::raft
