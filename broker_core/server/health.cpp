// Compares the state of the broker with what was last written about it.
#include "broker_core/server/health.h"

#include <algorithm>
#include <utility>

namespace broker::server {
void Health::on_fact(const Fact& fact, const Node& node) {
    if (fact.kind == FactKind::serving) {
        log_.say("{} is recovered up to index {}", topics_.label(fact.partition),
                 fact.index.value());
        if (const Replica* const replica = node.replica(fact.partition)) {
            Partition& partition = partitions_[fact.partition.value()];
            partition.silenced = !replica->raft().ballot().can_vote();
            partition.outside = !replica->raft().membership().is_voter();
        }
    } else if (fact.kind == FactKind::became_leader) {
        log_.say("leads {} in term {}", topics_.label(fact.partition), fact.term.value());
    } else if (fact.kind == FactKind::stepped_down) {
        log_.say("no longer leads {}", topics_.label(fact.partition));
    } else if (fact.kind == FactKind::transfer_failed) {
        log_.say("could not transfer the leadership of {}: {}", topics_.label(fact.partition),
                 fact.reason);
    }
}

void Health::look(Time now, const Node& node) {
    next_look_ = now + period_;
    for (const PartitionInfo& info : topics_.partitions()) {
        const Replica* const replica = node.replica(info.id);
        if (replica != nullptr && replica->serving()) {
            look_at(now, *replica, node.leader_of(info.id, now), partitions_[info.id.value()]);
        }
    }
    if (!missed_groups_ && node.probes().count(Probe::groups_missed) > 0) {
        missed_groups_ = true;
        log_.say(
            "a client asks for consumer groups, which need a topic for their offsets: append "
            "--topic __consumer_offsets to the list of every broker");
    }
    look_at_space(node);
}

void Health::look_at(Time now, const Replica& replica, BrokerId leader,
                     Partition& partition) const {
    constexpr std::int64_t election_periods_max = 10;
    auto const name = [&] { return topics_.label(replica.partition()); };
    if (leader != BrokerId{}) {
        partition.leaderless_since = Time::never();
        if (std::exchange(partition.leaderless, false)) {
            log_.say("{} has a leader again: n{}", name(), leader.value());
        }
    } else if (partition.leaderless_since == Time::never()) {
        partition.leaderless_since = now;
    } else if (now - partition.leaderless_since > period_ * election_periods_max) {
        Term const term = replica.raft().term();
        if (!partition.leaderless || term != partition.reported_term) {  // an order must name it
            partition.leaderless = true;
            partition.leaderless_since = now;
            partition.reported_term = term;
            say_leaderless(name(), replica.raft());
        }
    }
    bool const silent = !replica.raft().ballot().can_vote();
    if (partition.silenced && !silent) {
        log_.say("{} is repaired: this broker votes again", name());
    }
    partition.silenced = silent;
    bool const outside = !replica.raft().membership().is_voter();
    if (partition.outside && !outside) {
        log_.say("{} has caught up: this broker votes", name());
    }
    partition.outside = outside;
    bool const blocked = replica.raft().leadership().needs_full_follower();
    if (blocked && !partition.blocked) {
        log_.say("{} needs a follower whose disk is full, so producers get errors", name());
    } else if (!blocked && partition.blocked && replica.leads()) {
        log_.say("{} has enough followers with space again", name());
    }
    partition.blocked = blocked;
}

void Health::say_leaderless(const std::string& name, const raft::Raft& raft) const {
    log_.say("{} has no leader that this broker hears: {}{}", name,
             raft.is_fenced()
                 ? "a leader was forced, and this replica does not campaign without its log"
                 : "too few of its brokers run, reach each other and have a sound log",
             raft.membership().is_voter() ? "" : "; this broker, on this disk, is no voter");
    log_.say(
        "{} is in term {}; its last entry has term {} and index {}{}; index {} is known to be "
        "committed",
        name, raft.term().value(), raft.log().last_term().value(), raft.log().last_index().value(),
        raft.ballot().can_vote() ? "" : ", and its log is damaged", raft.anchor().value());
}

void Health::look_at_space(const Node& node) {
    std::uint64_t const full = node.metrics().logs_short_of_space;
    if (full > 0 && full_logs_ == 0) {
        log_.say("the disk is full: {} partitions take no records here; reads go on", full);
    } else if (full == 0 && full_logs_ > 0) {
        log_.say("the disk has space again");
    }
    full_logs_ = full;
}

}  // namespace broker::server
