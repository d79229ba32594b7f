// Compares the state of the broker with what was last written about it.
#include "broker_core/posix/health.h"

#include <algorithm>
#include <utility>

namespace broker::posix {
namespace {

constexpr Duration between_looks = 1_s;
constexpr Duration leaderless_max = 10_s;  // elections take less

}  // namespace

void Health::look(Time now, const Node& node, const SocketNetwork& network) {
    if (now < next_look_) {
        return;
    }
    next_look_ = now + between_looks;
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
    look_at_network(network);
}

void Health::look_at(Time now, const Replica& replica, BrokerId leader,
                     Partition& partition) const {
    std::string const name = topics_.label(replica.partition());
    if (leader != BrokerId{}) {
        partition.leaderless_since = Time::never();
        if (std::exchange(partition.leaderless, false)) {
            log_.say("{} has a leader again: n{}", name, leader.value());
        }
    } else if (partition.leaderless_since == Time::never()) {
        partition.leaderless_since = now;
    } else if (now - partition.leaderless_since > leaderless_max) {
        Term const term = replica.raft().term();
        if (!partition.leaderless || term != partition.reported_term) {  // an order must name it
            partition.leaderless = true;
            partition.leaderless_since = now;
            partition.reported_term = term;
            say_leaderless(name, replica.raft());
        }
    }
    bool const silent = !replica.raft().can_vote();
    if (partition.silenced && !silent) {
        log_.say("{} is repaired: this broker votes again", name);
    }
    partition.silenced = silent;
    bool const outside = !replica.raft().is_voter();
    if (partition.outside && !outside) {
        log_.say("{} has caught up: this broker votes", name);
    }
    partition.outside = outside;
    bool const blocked = replica.raft().needs_full_follower();
    if (blocked && !partition.blocked) {
        log_.say("{} needs a follower whose disk is full, so producers get errors", name);
    } else if (!blocked && partition.blocked && replica.leads()) {
        log_.say("{} has enough followers with space again", name);
    }
    partition.blocked = blocked;
}

void Health::say_leaderless(const std::string& name, const raft::Raft& raft) const {
    log_.say("{} has no leader that this broker hears: {}{}", name,
             raft.is_fenced()
                 ? "a leader was forced, and this replica does not campaign without its log"
                 : "too few of its brokers run, reach each other and have a sound log",
             raft.is_voter() ? "" : "; this broker, on this disk, is no voter");
    log_.say(
        "{} is in term {}; its last entry has term {} and index {}{}; index {} is known to be "
        "committed",
        name, raft.term().value(), raft.log().last_term().value(), raft.log().last_index().value(),
        raft.can_vote() ? "" : ", and its log is damaged", raft.anchor().value());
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

void Health::look_at_network(const SocketNetwork& network) {
    std::vector<BrokerId> const missing = network.not_found();
    for (BrokerId const broker : missing) {
        if (std::find(not_found_.begin(), not_found_.end(), broker) == not_found_.end()) {
            log_.say("the host name of n{}, {}, has no address; looking again", broker.value(),
                     brokers_[broker.value() - 1].host);
        }
    }
    not_found_ = missing;
    if (network.short_of_descriptors() && !short_of_descriptors_) {
        log_.say("too many open files: new clients cannot connect; raise the limit of the process");
    }
    short_of_descriptors_ = network.short_of_descriptors();
}

}  // namespace broker::posix
