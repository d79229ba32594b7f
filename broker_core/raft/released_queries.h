// The released queries of Raft that its parts answer now. Programs reach them through
// Node::replica(), so they stay. The project itself asks the parts.
#pragma once

#include "broker_core/raft/configuration.h"

namespace broker::raft {

template <class Owner>
class ReleasedRaftQueries {
public:
    [[nodiscard]] decltype(auto) hard_state() const { return owner().ballot().hard_state(); }
    [[nodiscard]] decltype(auto) can_vote() const { return owner().ballot().can_vote(); }
    [[nodiscard]] decltype(auto) is_fenced() const { return owner().election().is_fenced(); }
    [[nodiscard]] decltype(auto) is_electable() const { return owner().election().is_electable(); }
    [[nodiscard]] decltype(auto) is_forced() const { return owner().membership().is_forced(); }
    [[nodiscard]] decltype(auto) is_voter() const { return owner().membership().is_voter(); }
    [[nodiscard]] decltype(auto) configuration_at(LogIndex index) const {
        return owner().membership().configuration_at(index);
    }
    [[nodiscard]] decltype(auto) may_count_records() const {
        return owner().versions().may_count_records();
    }
    [[nodiscard]] decltype(auto) leads_with_own_commit() const {
        return owner().leadership().has_own_commit();
    }
    [[nodiscard]] decltype(auto) has_unsent_proposals() const {
        return owner().leadership().has_unsent_proposals();
    }
    [[nodiscard]] decltype(auto) accepts_proposals() const {
        return owner().leadership().accepts_proposals();
    }
    [[nodiscard]] decltype(auto) transferring() const {
        return owner().leadership().transferring();
    }
    [[nodiscard]] decltype(auto) uncommitted_bytes() const {
        return owner().leadership().uncommitted_bytes();
    }
    [[nodiscard]] decltype(auto) sends_snapshot() const {
        return owner().leadership().sends_snapshot();
    }
    [[nodiscard]] decltype(auto) compactable() const { return owner().leadership().compactable(); }
    [[nodiscard]] decltype(auto) voters_in_sync() const {
        return owner().leadership().voters_in_sync();
    }
    [[nodiscard]] decltype(auto) best_successor() const {
        return owner().leadership().best_successor();
    }
    [[nodiscard]] decltype(auto) successor_with_space() const {
        return owner().leadership().successor_with_space();
    }
    [[nodiscard]] decltype(auto) has_full_follower() const {
        return owner().leadership().has_full_follower();
    }
    [[nodiscard]] decltype(auto) needs_full_follower() const {
        return owner().leadership().needs_full_follower();
    }
    [[nodiscard]] decltype(auto) hears(const Member& member) const {
        return owner().leadership().hears(member);
    }
    [[nodiscard]] decltype(auto) standing_of(const Member& member) const {
        return owner().leadership().standing_of(member);
    }
    [[nodiscard]] decltype(auto) could_lead(const Member& member) const {
        return owner().leadership().could_lead(member);
    }
    [[nodiscard]] decltype(auto) copies_of(LogIndex index) const {
        return owner().leadership().copies_of(index);
    }

private:
    friend Owner;
    ReleasedRaftQueries() = default;
    [[nodiscard]] const Owner& owner() const { return static_cast<const Owner&>(*this); }
};

}  // namespace broker::raft
