// Which members a partition should have, according to what its leader has heard: the brokers that
// clients wish for, each on the disk that it runs on.
//
// Whatever the leader hears changes only what wanted_members() returns, so notices may be lost,
// repeated or overtake each other. The change itself is an ordinary one: new members learn the log
// first, and both majorities agree (raft/leader.cpp).
//
// A broker whose disk was lost starts on a new one and votes again, without a request of its
// operator, who has said that the former disk will never return.
//
// For as long as it runs, the broker tells the others that it is on another disk than the one that
// the cluster was formed with: only leaders know whether members name it with a lost one. Such a
// leader changes the members. So a lost notice or a change of leaders only costs
// time, and a repeated notice changes nothing.
#pragma once

#include "broker_core/broker/leaders.h"
#include "broker_core/broker/node_env.h"
#include "broker_core/broker/notice.h"
#include "broker_core/broker/notice_timing.h"
#include "broker_core/broker/reassignment.h"
#include "broker_core/broker/replica_set.h"

#include <optional>
#include <vector>

namespace broker {

/// The change of a partition's replicas that is under way; each list is ascending.
struct Reassigning {
    std::vector<BrokerId> replicas;  // present and coming ones
    std::vector<BrokerId> adding;
    std::vector<BrokerId> removing;

    [[nodiscard]] bool is_under_way() const { return !adding.empty() || !removing.empty(); }
    /// The replicas after the change; empty: none is under way.
    [[nodiscard]] std::vector<BrokerId> target() const;
};

class Members {
public:
    Members(const NodeEnv& env, ReplicaSet& replicas, const Leaders& leaders);

    /// From now on, the brokers want the partition to be on these, ascending. Errors: busy: it has
    /// no leader, or this broker is catching up; invalid: one of them cannot hold it.
    Result<void> reassign(Instant now, PartitionId partition, const std::vector<BrokerId>& to);
    /// Such a broker may lack a change of members that is too old for the leader to rebase a wish
    /// over it.
    [[nodiscard]] bool is_catching_up(PartitionId partition, Time now) const;
    [[nodiscard]] Reassigning reassigning(PartitionId partition, Time now) const;
    [[nodiscard]] const Reassignments& reassignments() const { return reassignments_; }

    void on_disk_notice(Time now, const DatagramReceived& event);
    void on_reassignment_notice(Time now, const DatagramReceived& event);
    /// Sends the notices that are due, and changes the members of partitions that are led here.
    void on_deadline(Time now) {
        maybe_send_disk_notice(now);
        tend_reassignments(now);
    }
    [[nodiscard]] Time next_deadline() const {
        return reassignments_.known().empty()
                   ? disk_timer_.deadline()
                   : earlier(disk_timer_.deadline(), reassignment_timer_.deadline());
    }

private:
    /// nullopt: the members are as they should be, or cannot change yet.
    [[nodiscard]] std::optional<ChangeMembers> wanted_members(Time now,
                                                              const Replica& replica) const;
    /// Changes the members to those; returns whether that began, or goes on. Requires that this
    /// node leads the partition.
    bool pursue_members(Time now, const Replica& replica);
    void maybe_send_disk_notice(Time now);
    void hear_disk(Time now, BrokerId broker, PresentDisk disk);
    /// Repeats the wishes that this broker has to, and pursues those for partitions that it leads.
    void tend_reassignments(Time now);

    NodeEnv env_;
    ReplicaSet& replicas_;
    const Leaders& leaders_;
    NoticeTimer disk_timer_;  // stopped if the cluster was formed with this disk
    Expiring<BrokerId, PresentDisk> heard_disks_;  // of brokers that are not on their first one
    NoticeTimer reassignment_timer_;
    Reassignments reassignments_;
};

}  // namespace broker
