// Follows the members through a leader's periods.
#include "broker_core/raft/peers.h"

#include <utility>

namespace broker::raft {

Peers::Peers(const ReplicatedLog& log, Time period_end, std::optional<FormerLeader> former)
    : log_{log},
      period_end_{period_end},
      in_sync_end_{log.last_index()},
      end_at_check_{log.last_index()},
      former_{former} {
    update(log.last_index().next());
}

void Peers::update(LogIndex next) {
    std::vector<Peer> updated;
    for (const Member& member : log_.configuration().members()) {
        if (Peer* const known = find(member)) {
            updated.push_back(std::move(*known));
        } else if (member != log_.membership().self()) {
            updated.push_back(Peer{member, Progress{next}});
        }
    }
    peers_ = std::move(updated);
}

void Peers::begin_period(Time end) {
    period_end_ = end;
    in_sync_end_ = std::exchange(end_at_check_, log_.last_index());
    former_.reset();
    for (Peer& peer : peers_) {
        peer.contact.heard_before = std::exchange(peer.contact.heard_since_check, false);
        peer.progress.begin_period();
    }
}

bool Peers::is_in_sync(const Peer& peer) const {
    return peer.contact.heard_lately() && peer.progress.match() >= in_sync_end_;
}

Standing Peers::standing_of(const Peer& peer) const {
    if (is_in_sync(peer)) {
        return Standing::in_sync;
    }
    bool const is_presumed = former_ && !(former_->silent && former_->id == peer.member.id);
    return is_presumed ? Standing::presumed : Standing::out_of_sync;
}

const Peer* Peers::best_successor() const {
    auto const rank = [](const Peer& peer) {
        return std::pair{peer.contact.may_lead, peer.progress.match()};
    };
    const Peer* best = nullptr;
    for (const Peer& peer : peers_) {
        if (peer.contact.heard_lately() && is_among(log_.configuration().voters, peer.member) &&
            (best == nullptr || rank(*best) < rank(peer))) {
            best = &peer;
        }
    }
    return best;
}

}  // namespace broker::raft
