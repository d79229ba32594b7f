// Peers: a leader's knowledge of the other members, and who of them is in sync.
//
// The leader divides its term into periods of one election timeout, and checks at the end of each
// that it has heard a quorum (check-quorum, thesis 6.2).
#pragma once

#include "broker_core/raft/configuration.h"
#include "broker_core/raft/progress.h"
#include "broker_core/raft/replicated_log.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

namespace broker::raft {

/// Whether a member answers, and what its last reply to a heartbeat said.
struct Contact {
    bool heard_since_check = true;      // a new member gets a full period to answer
    bool heard_before = false;          // in the previous period
    std::uint64_t confirmed_round = 0;  // last round of heartbeats that it answered
    bool may_lead = false;              // its disk has free space, and it is not about to stop
    bool short_of_space = false;

    /// Heard in this period or the previous one, so that the start of a period does not count as
    /// silence.
    [[nodiscard]] bool heard_lately() const { return heard_since_check || heard_before; }
};

struct Peer {
    Member member;
    Progress progress;
    Contact contact;
};

/// The leader that this one replaced, and whether it fell silent rather than handed over.
struct FormerLeader {
    BrokerId id;
    bool silent = false;
};

/// presumed: the leader is new, and the voter had no time to confirm the log to it yet, but nothing
/// speaks against the voter.
enum class Standing : std::uint8_t { in_sync, presumed, out_of_sync };

/// A range of all members except this node, ascending.
class Peers {
public:
    /// `former`: nothing, if this node cannot tell how the voters were before its election.
    Peers(const ReplicatedLog& log, Time period_end, std::optional<FormerLeader> former);

    /// Follows the current configuration; replication to a new member starts at `next`.
    void update(LogIndex next);
    /// The leader has heard a quorum in the period that ends now.
    void begin_period(Time end);

    [[nodiscard]] auto begin() { return peers_.begin(); }
    [[nodiscard]] auto end() { return peers_.end(); }
    [[nodiscard]] auto begin() const { return peers_.begin(); }
    [[nodiscard]] auto end() const { return peers_.end(); }
    /// nullptr for this node, and for one that is no member.
    [[nodiscard]] Peer* find(const Member& member) {
        auto const at = std::ranges::find(peers_, member, &Peer::member);
        return at == peers_.end() ? nullptr : &*at;
    }
    [[nodiscard]] const Peer* find(const Member& member) const {
        auto const at = std::ranges::find(peers_, member, &Peer::member);
        return at == peers_.end() ? nullptr : &*at;
    }
    /// Whether this node and the peers for which `holds` is true are a quorum of `members`.
    template <class Holds>
    [[nodiscard]] bool is_quorum_with_self(const Configuration& members, Holds holds) const {
        return members.is_quorum([&](const Member& member) {
            const Peer* const peer = find(member);
            return peer != nullptr ? holds(*peer) : member == log_.membership().self();
        });
    }

    [[nodiscard]] Time period_end() const { return period_end_; }
    /// The end of the leader's log when the previous period began.
    [[nodiscard]] LogIndex in_sync_end() const { return in_sync_end_; }
    /// Whether the peer was heard lately and holds the log up to in_sync_end().
    [[nodiscard]] bool is_in_sync(const Peer& peer) const;
    [[nodiscard]] Standing standing_of(const Peer& peer) const;
    /// The best voter for an immediate leadership transfer among those heard lately: preferably one
    /// that may lead, then the one with the longest log. nullptr: there is none.
    [[nodiscard]] const Peer* best_successor() const;

private:
    const ReplicatedLog& log_;
    std::vector<Peer> peers_;
    Time period_end_;
    LogIndex in_sync_end_;
    LogIndex end_at_check_;               // of the leader's log, when this period began
    std::optional<FormerLeader> former_;  // during the first period
};

}  // namespace broker::raft
