// Routes the events of a leader to its parts, and ends or transfers its leadership.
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
      change_{config, log, peers_, replication_, probes},
      reads_{log, peers_, replication_, outbox.ready(), probes},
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
            reads_.confirm_reads();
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
    reads_.lose_reads();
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
// Changes of members, which exclude transfers

Result<void> Leader::change_members(Time now, Configuration target, TargetQuorum quorum) {
    if (transfer_) {
        return fail(ErrorCode::busy, "raft: change of members");
    }
    return change_.request(now, std::move(target), quorum);
}

void Leader::cancel_change_unless(const std::vector<Member>& voters) {
    change_.cancel_unless(voters);
}

Tenure Leader::advance_change(Time now) {
    // One step of a change can complete the next: a group with a single voter commits at once.
    while (log_.membership().changed_at() <= log_.anchor()) {
        if (log_.configuration().joint()) {
            change_.leave_joint();
        } else if (!log_.membership().is_voter()) {
            // Elected from outside, it first stores its log on a quorum, so that others can win.
            if (!replication_.has_own_commit()) {
                break;
            }
            leave_group();
            return Tenure::ends;
        } else if (transfer_ || !change_.maybe_promote(now)) {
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

}  // namespace broker::raft
