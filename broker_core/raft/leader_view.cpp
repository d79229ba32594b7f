// Derives the answers from a leader's peers.
#include "broker_core/raft/leader_view.h"

#include <algorithm>

namespace broker::raft {

bool LeaderView::hears(const Member& member) const {
    const Peer* const peer = find(member);
    return peer != nullptr && peer->contact.heard_lately();
}

std::size_t LeaderView::voters_in_sync() const {
    if (leader_ == nullptr) {
        return 0;
    }
    std::size_t count = 0;
    for (const Member& voter : log_.configuration().voters) {
        const Peer* const peer = find(voter);  // nullptr: this node
        if (peer == nullptr || leader_->peers().is_in_sync(*peer)) {
            ++count;
        }
    }
    return count;
}

Standing LeaderView::standing_of(const Member& voter) const {
    if (leader_ == nullptr || !log_.configuration().is_voter(voter)) {
        return Standing::out_of_sync;
    }
    const Peer* const peer = find(voter);  // nullptr: this node
    return peer == nullptr ? Standing::in_sync : leader_->peers().standing_of(*peer);
}

std::size_t LeaderView::copies_of(LogIndex index) const {
    if (leader_ == nullptr) {
        return 0;
    }
    std::size_t count = 0;
    for (const Member& voter : log_.configuration().voters) {
        const Peer* const peer = find(voter);  // nullptr: this node
        if ((peer == nullptr ? log_.stable() : peer->progress.match()) >= index) {
            ++count;
        }
    }
    return count;
}

bool LeaderView::could_lead(const Member& voter) const {
    const Peer* const peer = find(voter);
    const Configuration& members = log_.configuration();
    return peer != nullptr && !members.joint() && is_among(members.voters, voter) &&
           peer->contact.may_lead && leader_->peers().is_in_sync(*peer);
}

std::optional<BrokerId> LeaderView::best_successor() const {
    const Peer* const best = leader_ != nullptr ? leader_->peers().best_successor() : nullptr;
    return best != nullptr ? std::optional{best->member.id} : std::nullopt;
}

std::optional<BrokerId> LeaderView::successor_with_space() const {
    const Peer* const best = leader_ != nullptr ? leader_->peers().best_successor() : nullptr;
    return best != nullptr && best->contact.may_lead ? std::optional{best->member.id}
                                                     : std::nullopt;
}

bool LeaderView::has_full_follower() const {
    return leader_ != nullptr && std::ranges::any_of(leader_->peers(), [](const Peer& peer) {
               return peer.contact.short_of_space;
           });
}

bool LeaderView::needs_full_follower() const {
    auto const has_space = [](const Peer& peer) {
        return peer.contact.heard_lately() && !peer.contact.short_of_space;
    };
    return has_full_follower() &&
           !leader_->peers().is_quorum_with_self(log_.configuration(), has_space);
}

bool LeaderView::sends_snapshot() const {
    return leader_ != nullptr && std::ranges::any_of(leader_->peers(), [](const Peer& peer) {
               return peer.progress.installing() && peer.contact.heard_lately();
           });
}

LogIndex LeaderView::compactable() const {
    LogIndex last = log_.anchor();
    if (leader_ == nullptr) {
        return last;
    }
    for (const Peer& peer : leader_->peers()) {
        std::optional<LogIndex> const needed =
            peer.contact.heard_lately() ? peer.progress.continues_behind() : std::nullopt;
        last = std::min(last, needed.value_or(last));
    }
    return last;
}

}  // namespace broker::raft
