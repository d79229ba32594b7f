// Hears and repeats the notices about disks and reassignments, and changes members accordingly.
#include "broker_core/broker/members.h"

#include <algorithm>

namespace broker {
namespace {

/// Election timeouts until a wish that is no longer due is over.
constexpr std::int64_t wish_counts_for = 4 * notice_every;

std::vector<BrokerId> without(const std::vector<BrokerId>& all,
                              const std::vector<BrokerId>& others) {
    std::vector<BrokerId> rest;
    std::set_difference(all.begin(), all.end(), others.begin(), others.end(),
                        std::back_inserter(rest));
    return rest;
}

/// A voter or learner.
std::optional<Member> find_member(const raft::Configuration& members, BrokerId id) {
    for (const std::vector<Member>* const list : {&members.voters, &members.learners}) {
        auto const at = std::find_if(list->begin(), list->end(),
                                     [id](const Member& member) { return member.id == id; });
        if (at != list->end()) {
            return *at;
        }
    }
    return std::nullopt;
}

/// Whether these members name the broker with another disk.
bool names_former_disk(const std::vector<Member>& members, const Member& present) {
    return std::any_of(members.begin(), members.end(), [&](const Member& member) {
        return member.id == present.id && member.disk != present.disk;
    });
}

}  // namespace

Members::Members(const NodeEnv& env, ReplicaSet& replicas, const Leaders& leaders)
    : env_{env},
      replicas_{replicas},
      leaders_{leaders},
      disk_timer_{env.tuning.raft},
      heard_disks_{env.tuning.raft.election_timeout * notice_counts_for},
      reassignment_timer_{env.tuning.raft},
      reassignments_{
          env.tuning.raft.election_timeout * wish_counts_for,
          env.config.recorded != nullptr ? env.config.recorded->wishes : NewestWishes{}} {
    if (env.config.identity.disk == env.topics.formed_with(env.self).disk) {
        disk_timer_.stop();
    }
}

std::optional<ChangeMembers> Members::wanted_members(Time now, const Replica& replica) const {
    const raft::Raft& raft = replica.raft();
    const raft::Configuration& present = raft.configuration();
    if (present.joint()) {
        return std::nullopt;
    }
    auto const on_present_disk = [&](const Member& member) {
        const PresentDisk* const heard = heard_disks_.find(member.id, now);
        // If the member still answers, two processes claim to be this broker, or the notice is old.
        if (heard == nullptr || raft.leadership().hears(member)) {
            return member;
        }
        // A learner that does not answer cannot catch up. The change would wait for it, and keep
        // out the other members that it adds.
        Member const present_one = heard->member(member.id, replica.partition(), env_.topics);
        bool const is_cut_off =
            raft::is_among(present.learners, present_one) && !raft.leadership().hears(present_one);
        return is_cut_off ? member : present_one;
    };
    // Present members get their disks back first: a broker that is to become a voter may never
    // catch up.
    std::vector<Member> const members = present.members();
    bool const lacks_disk = std::any_of(members.begin(), members.end(), [&](const Member& member) {
        return on_present_disk(member) != member;
    });
    ChangeMembers wanted;
    const Reassignment* const wish = reassignments_.find(replica.partition());
    if (!lacks_disk && wish != nullptr && wish->from == raft::ids_of(present.voters)) {
        for (BrokerId const id : wish->to) {
            // A broker that is no member and has told no other disk runs on its first one.
            Member const member = find_member(present, id).value_or(env_.topics.formed_with(id));
            wanted.voters.push_back(on_present_disk(member));
        }
    } else {
        for (const Member& voter : present.voters) {
            wanted.voters.push_back(on_present_disk(voter));
        }
        for (const Member& learner : present.learners) {
            Member const member = on_present_disk(learner);
            if (!raft::is_among(wanted.voters, member)) {
                wanted.learners.push_back(member);
            }
        }
    }
    bool const is_so = wanted.voters == present.voters && wanted.learners == present.learners;
    return is_so ? std::nullopt : std::optional{wanted};
}

bool Members::pursue_members(Time now, const Replica& replica) {
    std::optional<ChangeMembers> const wanted = wanted_members(now, replica);
    const std::vector<Member>& voters = replica.raft().configuration().voters;
    replicas_.get(replica.partition())
        ->served()
        .cancel_change_unless(wanted ? wanted->voters : voters);
    if (!wanted) {
        return false;
    }
    // Clients may ask for brokers that are down. A new disk only replaces one that is gone.
    auto const quorum = raft::ids_of(wanted->voters) == raft::ids_of(voters)
                            ? raft::TargetQuorum::assumed
                            : raft::TargetQuorum::verified;
    // Refused while the leader is busy. Notices are repeated, and so is this.
    return replicas_.touch(replica.partition())
        .served()
        .change_members(now, *wanted, quorum)
        .has_value();
}

// ---------------------------------------------------------------------------------------------
// New disks

void Members::maybe_send_disk_notice(Time now) {
    if (!disk_timer_.is_due(now) || !env_.running()) {
        return;
    }
    disk_timer_.restart(now);
    PresentDisk const disk{env_.config.identity.disk, env_.config.first_fresh};
    env_.send_to_others(encode_disk_notice(env_.cluster, disk));
    // As a leader, it may itself find a disk among the members that it lost even earlier.
    hear_disk(now, env_.self, disk);
}

void Members::on_disk_notice(Time now, const DatagramReceived& event) {
    Result<PresentDisk> const disk = decode_disk_notice(event.bytes);
    if (disk && env_.running() && event.from.value() <= env_.topics.brokers()) {
        hear_disk(now, event.from, *disk);
    }
}

void Members::hear_disk(Time now, BrokerId broker, PresentDisk disk) {
    heard_disks_.store(now, broker, disk);
    for (const std::unique_ptr<Replica>& replica : replicas_.all()) {
        if (!replica || !replica->leads()) {
            continue;
        }
        Member const present = disk.member(broker, replica->partition(), env_.topics);
        bool const replaces = names_former_disk(replica->raft().configuration().voters, present);
        if (pursue_members(now, *replica) && replaces) {
            env_.probes.reached(Probe::disk_replaced);
        }
    }
}

// ---------------------------------------------------------------------------------------------
// Reassignments

std::vector<BrokerId> Reassigning::target() const {
    return is_under_way() ? without(replicas, removing) : std::vector<BrokerId>{};
}

bool Members::is_catching_up(PartitionId partition, Time now) const {
    const Replica* const replica = replicas_.get(partition);
    return replica != nullptr && replica->serving() && replica->raft().is_catching_up(now);
}

Reassigning Members::reassigning(PartitionId partition, Time now) const {
    std::vector<BrokerId> from = leaders_.leadership_of(partition, now).voters;
    std::vector<BrokerId> to = from;
    const Replica* const replica = replicas_.get(partition);
    // A broker that has left the group hears no leader, and not how the change ended.
    bool const follows = replica != nullptr && replica->leader() != BrokerId{};
    if (follows && replica->raft().configuration().joint()) {
        from = raft::ids_of(replica->raft().configuration().outgoing);
    } else if (const Reassignment* const wish = reassignments_.find(partition);
               wish != nullptr && wish->from == from) {
        to = wish->to;
    }
    Reassigning state{from, without(to, from), without(from, to)};
    state.replicas.insert(state.replicas.end(), state.adding.begin(), state.adding.end());
    std::sort(state.replicas.begin(), state.replicas.end());
    return state;
}

Result<void> Members::reassign(Instant now, PartitionId partition,
                               const std::vector<BrokerId>& to) {
    Leadership const leadership = leaders_.leadership_of(partition, now.monotonic);
    if (leadership.leader == BrokerId{}) {
        return fail(ErrorCode::busy, "node: reassignment without a leader");
    }
    if (is_catching_up(partition, now.monotonic)) {
        return fail(ErrorCode::busy, "node: reassignment while catching up");
    }
    const std::vector<BrokerId>& hosts = env_.topics.partition(partition).hosts;
    if (to.empty() || !std::includes(hosts.begin(), hosts.end(), to.begin(), to.end())) {
        return fail(ErrorCode::invalid, "node: reassignment");
    }
    // Also for the present voters: this broker's view may be old, or a learner may be left over.
    env_.probes.reached(Probe::reassignment_asked);
    reassignments_.ask(now.monotonic,
                       Reassignment{partition, static_cast<std::uint64_t>(now.wall.nanoseconds()),
                                    leadership.voters, to});
    reassignment_timer_.make_due(now.monotonic);
    return {};
}

void Members::on_reassignment_notice(Time now, const DatagramReceived& event) {
    Result<std::vector<Reassignment>> const wishes = decode_reassignments(event.bytes);
    if (!wishes || !env_.running()) {
        return;
    }
    for (const Reassignment& wish : *wishes) {
        if (wish.partition.value() >= replicas_.size() || replicas_.is_deleted(wish.partition)) {
            continue;
        }
        const std::vector<BrokerId>& hosts = env_.topics.partition(wish.partition).hosts;
        if (!std::includes(hosts.begin(), hosts.end(), wish.to.begin(), wish.to.end())) {
            continue;  // its sender was started with more brokers
        }
        switch (reassignments_.hear(now, wish)) {
            case Reassignments::Heard::news:
                reassignment_timer_.make_due(now);
                break;
            case Reassignments::Heard::known:
                break;
            case Reassignments::Heard::outdated:
                // Its sender missed a newer one.
                env_.network.send(
                    event.from,
                    encode_reassignments(env_.cluster,
                                         {&reassignments_.newest().at(wish.partition).wish, 1}));
                break;
        }
    }
}

void Members::tend_reassignments(Time now) {
    std::map<PartitionId, Reassignments::Known>& wishes = reassignments_.known();
    if (wishes.empty() || !reassignment_timer_.is_due(now) || !env_.running()) {
        return;
    }
    reassignment_timer_.restart(now);
    std::vector<Reassignment> repeated;
    for (auto next = wishes.begin(); next != wishes.end();) {
        PartitionId const partition = next->first;
        Reassignments::Known& known = (next++)->second;
        const Replica* const led = replicas_.leading(partition);
        Leadership const leadership = leaders_.leadership_of(partition, now);
        if (led != nullptr) {
            known.own = true;  // in case the broker that was asked stops
            reassignments_.rebase(partition, leadership.voters);
        }
        // Without a leader, this broker cannot tell what has become of the wish.
        const Reassignment& wish = *reassignments_.find(partition);
        bool const is_due = leadership.leader == BrokerId{}
                                ? !replicas_.is_deleted(partition)
                                : wish.to != wish.from && leadership.voters == wish.from;
        if (is_due) {
            reassignments_.renew(now, partition);
        }
        if (now >= known.until) {
            reassignments_.end(partition);
        } else if (known.own || is_due) {
            repeated.push_back(wish);
        }
        if (led != nullptr) {
            (void)pursue_members(now, *led);  // or cancels a change that still waits
        }
    }
    if (!repeated.empty()) {
        env_.send_to_others(encode_reassignments(env_.cluster, repeated));
    }
}

}  // namespace broker
