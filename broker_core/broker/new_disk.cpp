// A broker whose disk was lost starts on a new one and votes again, without a request of its
// operator, who has said that the former disk will never return.
//
// For as long as it runs, the broker tells the others that it is on another disk than the one that
// the cluster was formed with: only leaders know whether members name it with a lost one. Such a
// leader changes the members (members.cpp). So a lost notice or a change of leaders only costs
// time, and a repeated notice changes nothing.
#include "broker_core/broker/disk_notice.h"
#include "broker_core/broker/node.h"

#include <algorithm>

namespace broker {
namespace {

/// Whether these members name the broker with another disk.
bool names_former_disk(const std::vector<Member>& members, const Member& present) {
    return std::any_of(members.begin(), members.end(), [&](const Member& member) {
        return member.id == present.id && member.disk != present.disk;
    });
}

}  // namespace

void Node::maybe_send_disk_notice(Time now) {
    if (now < next_disk_notice_ || state_ != NodeState::running) {
        return;
    }
    next_disk_notice_ = now + config_.tuning.raft.election_timeout * notice_every;
    Bytes const notice = encode_disk_notice(config_.identity.cluster, env_.present_disk);
    send_to_others(notice);
    // As a leader, it may itself find a disk among the members that it lost even earlier.
    on_disk_notice(now, DatagramReceived{config_.identity.node, notice});
}

void Node::on_disk_notice(Time now, const DatagramReceived& event) {
    if (state_ != NodeState::running || event.from.value() > topics_.brokers()) {
        return;
    }
    PresentDisk const disk = decode_disk_notice(event.bytes);
    Time const until = now + config_.tuning.raft.election_timeout * notice_counts_for;
    heard_disks_.insert_or_assign(event.from, HeardDisk{disk, until});
    for (const std::unique_ptr<Replica>& replica : replicas_) {
        if (!replica || !replica->leads()) {
            continue;
        }
        Member const present = disk.member(event.from, replica->partition(), topics_);
        bool const replaces = names_former_disk(replica->raft().configuration().voters, present);
        if (pursue_members(now, *replica) && replaces) {
            probes_.reached(Probe::disk_replaced);
        }
    }
}

}  // namespace broker
