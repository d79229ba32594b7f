// Changes of members: joint consensus (Raft paper, section 6; thesis 4.3).
//
// A node uses a configuration as soon as it is in its log. A change of voters appends a joint
// configuration. Once that is committed, by both majorities, the leader appends the new
// configuration alone. Once that is committed, a leader that is not part of it steps down. A change
// of learners only needs no joint configuration. A voter without a log would count in every quorum
// but could confirm nothing, so new members join as learners and vote once they have caught up
// (thesis 4.2.1).
#include "broker_core/base/check.h"
#include "broker_core/raft/raft.h"

#include <algorithm>

namespace broker::raft {
namespace {

// A forced configuration begins the next era of terms, in the range of its first voter.
constexpr std::uint64_t terms_of_era = std::uint64_t{1} << 20U;
constexpr std::uint64_t terms_of_voter = std::uint64_t{1} << 12U;

std::uint64_t era_of(Term term) {
    return term.value() / terms_of_era;
}

}  // namespace

Term forced_term(Term known, BrokerId first_voter) {
    std::uint64_t const whose = (first_voter.value() - 1) % (terms_of_era / terms_of_voter - 1) + 1;
    return Term{(era_of(known) + 1) * terms_of_era + whose * terms_of_voter};
}

bool Raft::is_fenced() const {
    // Ordinary elections enter an era by its first range, which belongs to no voter.
    return hard_state_.term.value() % terms_of_era >= terms_of_voter && !forced_ &&
           era_of(hard_state_.term) > era_of(log_.last_term());
}

void Raft::note_configuration(LogIndex index, const Entry& entry) {
    if (!entry.control) {
        return;
    }
    if (control_kind(entry.payload) != ControlKind::configuration) {
        if (entry.term == hard_state_.term) {
            forced_.reset();  // the ordinary voters have elected a leader after all
        }
        return;
    }
    Result<Configuration> configuration = decode_configuration(entry.payload);
    CHECK(configuration.has_value());  // encoded by a leader and protected by checksums
    probes_.reached(Probe::config_appended);
    if (configuration->joint()) {
        probes_.reached(Probe::config_joint);
    }
    configurations_.push_back(ConfigurationAt{index, std::move(*configuration)});
    forced_.reset();
    if (is_leader()) {
        update_peers(index);
    }
}

void Raft::forget_configurations_from(LogIndex first) {
    while (configurations_.size() > 1 && configurations_.back().from >= first) {
        configurations_.pop_back();
    }
}

void Raft::forget_configurations_before(LogIndex start) {
    auto const later =
        std::ranges::upper_bound(std::next(configurations_.begin()), configurations_.end(), start,
                                 {}, &ConfigurationAt::from);
    configurations_.erase(configurations_.begin(), std::prev(later));
}

const Configuration& Raft::configuration_at(LogIndex index) const {
    auto at = configurations_.rbegin();
    while (std::next(at) != configurations_.rend() && at->from > index) {
        ++at;
    }
    return at->configuration;
}

void Raft::update_peers(LogIndex next) {
    auto& leader = std::get<Leader>(role_);
    std::vector<Leader::Peer> peers;
    for (const Member& member : configuration().members()) {
        if (member == config_.self) {
            continue;
        }
        auto const at =
            std::find_if(leader.peers.begin(), leader.peers.end(),
                         [&](const Leader::Peer& peer) { return peer.member == member; });
        if (at != leader.peers.end()) {
            peers.push_back(std::move(*at));
            continue;
        }
        Leader::Peer peer{member, Progress{next}};
        peer.progress.heard_since_check = true;  // it gets a full period to answer
        peers.push_back(std::move(peer));
    }
    leader.peers = std::move(peers);
}

Result<void> Raft::change_members(Time now, Configuration target, TargetQuorum quorum) {
    if (!is_leader()) {
        return fail(ErrorCode::not_leader, "raft: change of members");
    }
    // Before it commits an entry of its own term, a leader may still hold a configuration of an
    // earlier term that is about to be truncated: that would be two changes at once.
    bool const under_way = configuration().joint() || configurations_.back().from > anchor();
    if (under_way || !leads_with_own_commit() || transferring()) {
        return fail(ErrorCode::busy, "raft: change of members");
    }
    if (Result<void> const checked = check_change(configuration(), target); !checked) {
        return checked;
    }
    auto& joining = std::get<Leader>(role_).joining;
    if (joining && joining->target == target) {
        return {};  // repeated while the change waits
    }
    joining.reset();
    bool const has_caught_up = may_vote(target, commit_);
    if (has_caught_up && quorum == TargetQuorum::assumed) {
        begin_change(now, std::move(target));
        return {};
    }
    Configuration learning = configuration();
    for (const Member& voter : target.voters) {
        if (!learning.contains(voter)) {
            std::erase_if(learning.learners,
                          [&](const Member& learner) { return learner.id == voter.id; });
            learning.learners.insert(
                std::upper_bound(learning.learners.begin(), learning.learners.end(), voter), voter);
        }
    }
    joining = Leader::Joining{std::move(target), quorum};
    begin_catch_up_round(now);
    if (!has_caught_up) {
        probes_.reached(Probe::voter_learns_first);
    }
    if (learning != configuration()) {
        append_configuration(now, std::move(learning));
    } else if (quorum == TargetQuorum::verified) {
        append_control(now, {});
    }
    if (quorum == TargetQuorum::verified) {
        joining->round_end = log_.last_index();  // only a new entry shows that a disk has space
    }
    return {};
}

void Raft::cancel_change_unless(const std::vector<Member>& voters) {
    auto& joining = std::get<Leader>(role_).joining;
    if (joining && joining->quorum == TargetQuorum::verified && joining->target.voters != voters) {
        joining.reset();
    }
}

void Raft::begin_catch_up_round(Time now) {
    auto& leader = std::get<Leader>(role_);
    leader.joining->round_end = log_.last_index();
    leader.joining->round_deadline = now + config_.tuning.election_timeout;
    if (leader.joining->quorum == TargetQuorum::verified) {
        leader.joining->heartbeat_round = ++leader.round;
        for (Leader::Peer& peer : leader.peers) {
            send_heartbeat(peer);
        }
    }
}

bool Raft::has_target_quorum(const Leader::Joining& joining) {
    return joining.quorum == TargetQuorum::assumed ||
           joining.target.is_quorum([&](const Member& voter) {
               const Leader::Peer* const peer = peer_of(voter);
               return voter == config_.self ||
                      (peer != nullptr && peer->progress.match() >= joining.round_end &&
                       peer->progress.confirmed_round >= joining.heartbeat_round);
           });
}

bool Raft::may_vote(const Configuration& target, LogIndex index) {
    return std::all_of(target.voters.begin(), target.voters.end(), [&](const Member& voter) {
        const Leader::Peer* const peer = peer_of(voter);
        return configuration().is_voter(voter) ||
               (peer != nullptr && peer->progress.match() >= index);
    });
}

void Raft::begin_change(Time now, Configuration target) {
    bool const promotes =
        std::any_of(target.voters.begin(), target.voters.end(),
                    [&](const Member& voter) { return !configuration().is_voter(voter); });
    if (promotes) {
        probes_.reached(Probe::voter_promoted);
    }
    auto const removed =
        std::count_if(configuration().voters.begin(), configuration().voters.end(),
                      [&](const Member& voter) { return !is_among(target.voters, voter); });
    if (removed >= 2) {
        probes_.reached(Probe::two_voters_removed);
    }
    if (target.voters != configuration().voters) {
        target.outgoing = configuration().voters;
    }
    append_configuration(now, std::move(target));
}

inline bool Raft::maybe_promote(Time now) {
    auto& leader = std::get<Leader>(role_);
    if (!leader.joining || leader.transfer ||
        !may_vote(leader.joining->target, leader.joining->round_end) ||
        !has_target_quorum(*leader.joining)) {
        return false;
    }
    // Thesis 4.2.1: a round longer than an election timeout left too many new entries to catch up
    // with.
    if (now > leader.joining->round_deadline) {
        begin_catch_up_round(now);
        return false;
    }
    Configuration target = std::move(leader.joining->target);
    leader.joining.reset();
    begin_change(now, std::move(target));
    return true;
}

Result<void> Raft::force_members(Time now, Configuration target, Term highest_term) {
    bool const is_alone = target == Configuration{{config_.self}, {}, {}};
    if (configuration() == target && !is_fenced() && (can_vote() || !is_alone)) {
        return {};
    }
    if (leader_is_heard(now)) {
        return fail(ErrorCode::busy, "raft: forced change of members");
    }
    const Configuration& present = configurations_.back().configuration;
    bool const of_them = std::all_of(target.voters.begin(), target.voters.end(),
                                     [&](const Member& voter) { return present.is_voter(voter); });
    if (!is_alone && (!of_them || !target.is_voter(config_.self))) {
        return fail(ErrorCode::invalid,
                    "raft: only current voters can be forced, including this one");
    }
    if (Result<void> const checked = check_change(present, target); !checked && !is_alone) {
        return checked;
    }
    probes_.reached(Probe::config_forced);
    // Entries lost by damage are declared lost together with the other voters.
    hard_state_.floor = Term{};
    // The lost voters may have led terms that no remaining voter has seen, and a term must never
    // have two leaders. Votes collected under the old configuration are void with their term.
    Term const term =
        forced_term(std::max(hard_state_.term, highest_term), target.voters.front().id);
    forced_ = std::move(target);
    become_follower(now, term, BrokerId{});
    return {};
}

void Raft::append_configuration(Time now, Configuration configuration) {
    append_control(now, encode_configuration(configuration));
}

void Raft::append_control(Time now, Bytes payload) {
    append_own(Entry{hard_state_.term, true, std::move(payload)});
    send_appends(now);
    // The group may consist of this node alone, or the removed members may have blocked a commit.
    maybe_commit();
    maybe_anchor();
}

void Raft::advance_change(Time now) {
    // One step of a change can complete the next: a group with a single voter commits at once.
    while (is_leader() && configurations_.back().from <= anchor()) {
        const Configuration& current = configuration();
        if (current.joint()) {
            append_configuration(now, Configuration{current.voters, {}, current.learners});
            continue;
        }
        if (!current.is_voter(config_.self)) {
            // Elected from outside, it first stores its log on a quorum, so that others can win.
            if (!leads_with_own_commit()) {
                return;
            }
            leave_group(now);
            return;
        }
        if (!maybe_promote(now)) {
            return;
        }
    }
}

}  // namespace broker::raft
