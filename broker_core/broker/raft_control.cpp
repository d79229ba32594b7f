// Decides who leads a partition and who its members are. It passes orders on to Raft,
// and transfers the leadership away from a full disk and back to the preferred replica.
#include "broker_core/broker/serving.h"

#include <algorithm>
#include <utility>

namespace broker {

Result<void> Serving::transfer_leadership(Time now, BrokerId to) {
    if (!raft_.is_leader()) {
        return fail(ErrorCode::not_leader, "replica: transfer");
    }
    Result<void> const begun = raft_.as_leader().transfer_leadership(now, to);
    settle(now);
    return begun;
}

Result<void> Serving::change_members(Time now, const ChangeMembers& change,
                                     raft::TargetQuorum quorum) {
    if (!raft_.is_leader()) {
        return fail(ErrorCode::not_leader, "replica: change of members");
    }
    Result<void> const begun = raft_.as_leader().change_members(
        now, raft::Configuration{change.voters, {}, change.learners}, quorum);
    settle(now);
    return begun;
}

Result<void> Serving::force_members(Time now, const ForceMembers& left) {
    Result<void> const begun =
        raft_.force_members(now, raft::Configuration{left.voters, {}, {}}, left.highest_term);
    settle(now);
    return begun;
}

bool Serving::offer_leadership(Time now) {
    if (raft_.leadership().transferring()) {
        return true;  // a transfer is in progress
    }
    std::optional<BrokerId> const successor = raft_.leadership().best_successor();
    return successor && transfer_leadership(now, *successor).has_value();
}

Result<void> Serving::confirm_leadership(Time now, std::uint64_t number) {
    if (!raft_.is_leader()) {
        return fail(ErrorCode::not_leader, "replica: read");
    }
    Result<void> const asked = raft_.as_leader().read_index(number);
    settle(now);
    return asked;
}

void Serving::maybe_transfer_when_full(Time now) {
    if (raft_.leadership().transferring()) {
        return;
    }
    if (std::optional<BrokerId> const successor = raft_.leadership().successor_with_space()) {
        (void)transfer_leadership(now, *successor);  // rejected while members change
    }
}

void Serving::maybe_hand_back(Time now) {
    bool const is_new_term = std::exchange(led_term_, raft_.term()) != raft_.term();
    if (is_new_term) {
        hand_back_->begin(now);
    }
    LogIndex const changed = raft_.membership().changed_at();
    if (std::exchange(preferred_since_, changed) != changed || is_new_term) {
        const std::vector<Member>& voters = raft_.configuration().voters;
        preferred_ = *std::ranges::find(
            voters, env_.topics.preferred(env_.partition, raft::ids_of(voters)), &Member::id);
    }
    if (hand_back_->is_due(now, raft_.leadership().could_lead(preferred_)) &&
        transfer_leadership(now, preferred_.id)) {
        hand_back_->handed_over(now);
        env_.probes.reached(Probe::leadership_returned);
    }
}

}  // namespace broker
