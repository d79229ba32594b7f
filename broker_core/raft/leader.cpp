// A leader's term: its events, its end, transfers, changes of members, and reads.
#include "broker_core/raft/leader.h"

#include "broker_core/base/check.h"

#include <algorithm>

namespace broker::raft {

Leader::Leader(const Config& config, Term term, std::optional<FormerLeader> former, Time now,
               ReplicatedLog& log, Outbox& outbox, Probes& probes)
    : config_{config},
      log_{log},
      outbox_{outbox},
      probes_{probes},
      peers_{log, now + config.tuning.election_timeout, former},
      replication_{config, term, log, peers_, outbox, probes},
      next_heartbeat_{now + config.tuning.heartbeat} {}

void Leader::begin(Bytes payload) {
    outbox_.ready().became_leader = true;
    replication_.append_own(Entry{replication_.term(), true, std::move(payload)});
    replication_.send_appends();
}

void Leader::propose(Propose&& proposal) {
    CHECK(accepts_proposals());
    replication_.append_own(
        Entry{replication_.term(), proposal.control, std::move(proposal.payload)});
    probes_.reached(Probe::raft_proposed);
    proposals_unsent_ = true;
}

void Leader::send_proposals([[maybe_unused]] Time now) {
    if (proposals_unsent_) {
        replication_.send_appends();
        proposals_unsent_ = false;
    }
}

void Leader::on_reply(Time now, const Message& message) {
    Peer* const peer = peers_.find(sender_of(message));
    if (peer == nullptr) {
        return;
    }
    Contact& contact = peer->contact;
    contact.heard_since_check = true;
    if (message.kind == MessageKind::append_reply) {
        replication_.on_append_reply(now, *peer, message);
    } else if (message.kind == MessageKind::snapshot_reply) {
        replication_.on_snapshot_reply(*peer, message);
    } else {
        contact.may_lead = !message.declines_leadership;
        contact.short_of_space = message.short_of_space;
        if (message.round > contact.confirmed_round) {
            contact.confirmed_round = message.round;
            confirm_reads();
        }
        replication_.on_heartbeat_reply(*peer, message);
    }
}

Tenure Leader::on_tick(Time now) {
    if (now >= peers_.period_end() && check_quorum(now) == Tenure::ends) {
        return Tenure::ends;
    }
    if (now < next_heartbeat_) {
        return Tenure::continues;
    }
    next_heartbeat_ = now + config_.tuning.heartbeat;
    replication_.send_heartbeats();
    return check_own_disk(now);
}

Tenure Leader::advance(Time now) {
    if (advance_change(now) == Tenure::ends) {
        return Tenure::ends;
    }
    if (transfer_) {
        advance_transfer(now);
    }
    return Tenure::continues;
}

bool Leader::resign(Term term) {
    outbox_.ready().stepped_down = true;
    lose_reads();
    probes_.reached(Probe::leader_stepped_down);
    bool const handed_over = transfer_ && transfer_->told && term > replication_.term();
    if (handed_over) {
        probes_.reached(Probe::transfer_done);
    } else if (transfer_) {
        outbox_.ready().transfer_failure = "the leader stepped down before the target took over";
    }
    return handed_over;
}

// ---------------------------------------------------------------------------------------------
// A lost quorum, a stalled disk

Tenure Leader::check_quorum(Time now) {
    auto const heard = [](const Peer& peer) { return peer.contact.heard_since_check; };
    if (!peers_.is_quorum_with_self(log_.configuration(), heard)) {
        probes_.reached(Probe::quorum_lost);
        return Tenure::ends;
    }
    peers_.begin_period(now + config_.tuning.election_timeout);
    return Tenure::continues;
}

// Heartbeats need no disk, so followers would never replace a leader whose disk has stalled, while
// every client waits for it. Such a leader leaves only to a quorum that demonstrably stores what it
// cannot: if the other disks stall as well, no voter could do better, and a leader can at
// least serve reads.
//
// The time is counted in heartbeats, not read from the clock: after a pause of this process, a
// completion of the disk may already be waiting for it.
Tenure Leader::check_own_disk(Time now) {
    LogIndex const stable = log_.stable();
    if (stable == log_.last_index() || stable != own_log_.stable) {
        own_log_ = OwnLog{.stable = stable};
        return Tenure::continues;
    }
    ++own_log_.heartbeats;
    if (config_.tuning.heartbeat * own_log_.heartbeats <=
        config_.write_delay + config_.tuning.stall_timeout) {
        return Tenure::continues;
    }
    bool const others_store_it = log_.configuration().is_quorum([&](const Member& member) {
        const Peer* const peer = peers_.find(member);
        return peer != nullptr && peer->contact.heard_lately() && peer->progress.match() > stable;
    });
    if (!others_store_it) {
        return Tenure::continues;
    }
    // A successor takes over within a round trip; without one, the others need an election timeout.
    if (!own_log_.leaves_at) {
        own_log_.leaves_at = now + config_.tuning.transfer_timeout;
        probes_.reached(Probe::stalled_leader_left);
        if (const Peer* const successor = peers_.best_successor()) {
            (void)transfer_leadership(now, successor->member.id);  // rejected while members change
        }
    }
    return transfer_ && now < *own_log_.leaves_at ? Tenure::continues : Tenure::ends;
}

// ---------------------------------------------------------------------------------------------
// The end of a change of members

Tenure Leader::advance_change(Time now) {
    // One step of a change can complete the next: a group with a single voter commits at once.
    while (log_.membership().changed_at() <= log_.anchor()) {
        if (log_.configuration().joint()) {
            leave_joint();
        } else if (!log_.membership().is_voter()) {
            // Elected from outside, it first stores its log on a quorum, so that others can win.
            if (!replication_.has_own_commit()) {
                break;
            }
            leave_group();
            return Tenure::ends;
        } else if (transfer_ || !maybe_promote(now)) {
            break;
        }
    }
    return Tenure::continues;
}

void Leader::leave_group() {
    // The heartbeats tell the others that the change is committed (thesis 4.2.2).
    replication_.send_heartbeats();
    const Peer* const successor = peers_.best_successor();
    bool const is_told = transfer_ && transfer_->told;
    if (!is_told && successor != nullptr && successor->progress.match() == log_.last_index()) {
        send_timeout_now(successor->member);  // else the voters wait for an election timeout
    }
    probes_.reached(Probe::leader_left_group);
}

// ---------------------------------------------------------------------------------------------
// Transfer

Result<void> Leader::transfer_leadership(Time now, BrokerId to) {
    if (transfer_ || log_.configuration().joint()) {
        return fail(ErrorCode::busy, "raft: a transfer or a membership change is in progress");
    }
    const std::vector<Member>& voters = log_.configuration().voters;
    auto const at = std::find_if(voters.begin(), voters.end(), [&](const Member& member) {
        return member.id == to && member != config_.self;
    });
    if (at == voters.end()) {
        return fail(ErrorCode::invalid, "raft: the transfer target is not a voter");
    }
    transfer_ = Transfer{*at, now + config_.tuning.transfer_timeout, replication_.begin_round(),
                         log_.last_index()};
    probes_.reached(Probe::transfer_started);
    replication_.send_heartbeats();
    replication_.send_appends();
    advance_transfer(now);
    return {};
}

void Leader::advance_transfer(Time now) {
    if (now >= transfer_->deadline) {
        // The successor did not take over, whether or not timeout_now reached it: accept proposals
        // again.
        outbox_.ready().transfer_failure = transfer_->told
                                               ? "the target did not start an election in time"
                                               : "the target did not catch up in time";
        transfer_.reset();
        probes_.reached(Probe::transfer_gave_up);
        return;
    }
    const Peer* const target = peers_.find(transfer_->to);
    if (transfer_->told || target == nullptr ||
        target->contact.confirmed_round < transfer_->round ||
        target->progress.match() < transfer_->end) {
        return;
    }
    transfer_->is_shown = true;
    if (target->progress.match() != log_.last_index()) {
        return;
    }
    // It holds the whole log durably, so it can win the election and loses no entry.
    send_timeout_now(transfer_->to);
    transfer_->told = true;
}

void Leader::send_timeout_now(const Member& successor) {
    outbox_.send(successor, Message{.kind = MessageKind::timeout_now,
                                    .index = log_.last_index(),
                                    .log_term = log_.entries().last_term()});
    probes_.reached(Probe::transfer_sent);
}

// -------------------------------------------------------------------------------------------------
// A leader changes the members by joint consensus (Raft paper 6; thesis 4.3).
//
// A change of voters appends a joint configuration. Once that is committed, by both majorities, the
// leader appends the new configuration alone. Once that is committed, a leader that is not part of
// it steps down. A change of learners only needs no joint configuration. A voter without a log
// would count in every quorum but could confirm nothing, so new members join as learners and vote
// once they have caught up (thesis 4.2.1).

Result<void> Leader::change_members(Time now, Configuration target, TargetQuorum quorum) {
    // Before it commits an entry of its own term, a leader may still hold a configuration of an
    // earlier term that is about to be truncated: that would be two changes at once.
    bool const under_way =
        log_.configuration().joint() || log_.membership().changed_at() > log_.anchor();
    if (transfer_ || under_way || !replication_.has_own_commit()) {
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

void Leader::cancel_change_unless(const std::vector<Member>& voters) {
    if (joining_ && joining_->quorum == TargetQuorum::verified &&
        joining_->target.voters != voters) {
        joining_.reset();
    }
}

void Leader::begin_catch_up_round(Time now) {
    joining_->round_end = log_.last_index();
    joining_->round_deadline = now + config_.tuning.election_timeout;
    if (joining_->quorum == TargetQuorum::verified) {
        joining_->heartbeat_round = replication_.begin_round();
        replication_.send_heartbeats();
    }
}

bool Leader::may_vote(const Configuration& target, LogIndex index) const {
    return std::ranges::all_of(target.voters, [&](const Member& voter) {
        const Peer* const peer = peers_.find(voter);
        return log_.configuration().is_voter(voter) ||
               (peer != nullptr && peer->progress.match() >= index);
    });
}

bool Leader::has_target_quorum() const {
    return joining_->quorum == TargetQuorum::assumed ||
           peers_.is_quorum_with_self(joining_->target, [&](const Peer& peer) {
               return peer.progress.match() >= joining_->round_end &&
                      peer.contact.confirmed_round >= joining_->heartbeat_round;
           });
}

bool Leader::maybe_promote(Time now) {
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

void Leader::begin_change(Configuration target) {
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

void Leader::leave_joint() {
    const Configuration& joint = log_.configuration();
    append_configuration(Configuration{joint.voters, {}, joint.learners});
}

void Leader::append_configuration(const Configuration& configuration) {
    replication_.append_control(encode_configuration(configuration));
}

// -------------------------------------------------------------------------------------------------
// Reads that wait until a quorum has confirmed the leader (thesis 6.4).

Result<void> Leader::read_index(std::uint64_t id) {
    if (!replication_.has_own_commit()) {
        return fail(ErrorCode::busy, "raft: read before the first commit of the term");
    }
    std::uint64_t const round = replication_.begin_round();
    reads_.push_back(Read{id, log_.commit(), round});
    replication_.send_heartbeats();
    confirm_reads();
    return {};
}

void Leader::confirm_reads() {
    while (!reads_.empty()) {
        const Read& read = reads_.front();
        auto const answered = [&](const Peer& peer) {
            return peer.contact.confirmed_round >= read.round;
        };
        if (!peers_.is_quorum_with_self(log_.configuration(), answered)) {
            return;
        }
        outbox_.ready().reads.push_back(ReadReady{read.id, read.index, false});
        probes_.reached(Probe::read_index_confirmed);
        reads_.erase(reads_.begin());
    }
}

void Leader::lose_reads() {
    if (!reads_.empty()) {
        probes_.reached(Probe::deposed_leader_asked);
    }
    for (const Read& read : reads_) {
        outbox_.ready().reads.push_back(ReadReady{read.id, LogIndex{}, true});
    }
}

}  // namespace broker::raft
