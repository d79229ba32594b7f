// Which members a partition should have, according to what its leader has heard: the brokers that
// clients wish for, each on the disk that it runs on.
//
// Whatever the leader hears changes only what wanted_members() returns, so notices may be lost,
// repeated or overtake each other. The change itself is an ordinary one: new members learn the log
// first, and both majorities agree (raft/membership.cpp).
#include "broker_core/broker/node.h"

#include <algorithm>

namespace broker {
namespace {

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

}  // namespace

std::optional<ChangeMembers> Node::wanted_members(Time now, const Replica& replica) const {
    const raft::Raft& raft = replica.raft();
    const raft::Configuration& present = raft.configuration();
    if (present.joint()) {
        return std::nullopt;
    }
    auto const on_present_disk = [&](const Member& member) {
        auto const heard = heard_disks_.find(member.id);
        // If the member still answers, two processes claim to be this broker, or the notice is old.
        bool const is_lost =
            heard != heard_disks_.end() && now < heard->second.until && !raft.hears(member);
        if (!is_lost) {
            return member;
        }
        // A learner that does not answer cannot catch up. The change would wait for it, and keep
        // out the other members that it adds.
        Member const present_one =
            heard->second.disk.member(member.id, replica.partition(), topics_);
        bool const is_cut_off =
            raft::is_among(present.learners, present_one) && !raft.hears(present_one);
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
            Member const member = find_member(present, id).value_or(topics_.formed_with(id));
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

bool Node::pursue_members(Time now, const Replica& replica) {
    std::optional<ChangeMembers> const wanted = wanted_members(now, replica);
    const std::vector<Member>& voters = replica.raft().configuration().voters;
    replicas_[replica.partition().value()]->cancel_change_unless(wanted ? wanted->voters : voters);
    if (!wanted) {
        return false;
    }
    // Clients may ask for brokers that are down. A new disk only replaces one that is gone.
    auto const quorum = raft::ids_of(wanted->voters) == raft::ids_of(voters)
                            ? raft::TargetQuorum::assumed
                            : raft::TargetQuorum::verified;
    // Refused while the leader is busy. Notices are repeated, and so is this.
    return touch(replica.partition()).change_members(now, *wanted, quorum).has_value();
}

}  // namespace broker
