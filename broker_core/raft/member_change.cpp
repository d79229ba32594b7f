// The steps of a change of members: learners, catching up, the joint configuration, and its end.
#include "broker_core/raft/member_change.h"

#include <algorithm>

namespace broker::raft {

Result<void> MemberChange::request(Time now, Configuration target, TargetQuorum quorum) {
    // Before it commits an entry of its own term, a leader may still hold a configuration of an
    // earlier term that is about to be truncated: that would be two changes at once.
    bool const under_way =
        log_.configuration().joint() || log_.membership().changed_at() > log_.anchor();
    if (under_way || !replication_.has_own_commit()) {
        return fail(ErrorCode::busy, "raft: change of members");
    }
    if (Result<void> const checked = check_change(log_.configuration(), target); !checked) {
        return checked;
    }
    if (joining_ && joining_->target == target) {
        return {};  // repeated while the change waits
    }
    joining_.reset();
    bool const has_caught_up = may_vote(target, log_.commit());
    if (has_caught_up && quorum == TargetQuorum::assumed) {
        begin_change(std::move(target));
        return {};
    }
    Configuration learning = log_.configuration();
    for (const Member& voter : target.voters) {
        if (!learning.contains(voter)) {
            std::erase_if(learning.learners,
                          [&](const Member& learner) { return learner.id == voter.id; });
            learning.learners.insert(
                std::upper_bound(learning.learners.begin(), learning.learners.end(), voter), voter);
        }
    }
    joining_ = Joining{std::move(target), quorum};
    begin_catch_up_round(now);
    if (!has_caught_up) {
        probes_.reached(Probe::voter_learns_first);
    }
    if (learning != log_.configuration()) {
        append_configuration(learning);
    } else if (quorum == TargetQuorum::verified) {
        replication_.append_control({});
    }
    if (quorum == TargetQuorum::verified) {
        joining_->round_end = log_.last_index();  // only a new entry shows that a disk has space
    }
    return {};
}

void MemberChange::cancel_unless(const std::vector<Member>& voters) {
    if (joining_ && joining_->quorum == TargetQuorum::verified &&
        joining_->target.voters != voters) {
        joining_.reset();
    }
}

void MemberChange::begin_catch_up_round(Time now) {
    joining_->round_end = log_.last_index();
    joining_->round_deadline = now + config_.tuning.election_timeout;
    if (joining_->quorum == TargetQuorum::verified) {
        joining_->heartbeat_round = replication_.begin_round();
        replication_.send_heartbeats();
    }
}

bool MemberChange::may_vote(const Configuration& target, LogIndex index) const {
    return std::ranges::all_of(target.voters, [&](const Member& voter) {
        const Peer* const peer = peers_.find(voter);
        return log_.configuration().is_voter(voter) ||
               (peer != nullptr && peer->progress.match() >= index);
    });
}

bool MemberChange::has_target_quorum() const {
    return joining_->quorum == TargetQuorum::assumed ||
           peers_.is_quorum_with_self(joining_->target, [&](const Peer& peer) {
               return peer.progress.match() >= joining_->round_end &&
                      peer.contact.confirmed_round >= joining_->heartbeat_round;
           });
}

bool MemberChange::maybe_promote(Time now) {
    if (!joining_ || !may_vote(joining_->target, joining_->round_end) || !has_target_quorum()) {
        return false;
    }
    // Thesis 4.2.1: a round longer than an election timeout left too many new entries to catch up
    // with.
    if (now > joining_->round_deadline) {
        begin_catch_up_round(now);
        return false;
    }
    Configuration target = std::move(joining_->target);
    joining_.reset();
    begin_change(std::move(target));
    return true;
}

void MemberChange::begin_change(Configuration target) {
    bool const promotes =
        std::any_of(target.voters.begin(), target.voters.end(),
                    [&](const Member& voter) { return !log_.configuration().is_voter(voter); });
    if (promotes) {
        probes_.reached(Probe::voter_promoted);
    }
    auto const removed =
        std::count_if(log_.configuration().voters.begin(), log_.configuration().voters.end(),
                      [&](const Member& voter) { return !is_among(target.voters, voter); });
    if (removed >= 2) {
        probes_.reached(Probe::two_voters_removed);
    }
    if (target.voters != log_.configuration().voters) {
        target.outgoing = log_.configuration().voters;
    }
    append_configuration(target);
}

void MemberChange::leave_joint() {
    const Configuration& joint = log_.configuration();
    append_configuration(Configuration{joint.voters, {}, joint.learners});
}

void MemberChange::append_configuration(const Configuration& configuration) {
    replication_.append_control(encode_configuration(configuration));
}

}  // namespace broker::raft
