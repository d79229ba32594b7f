// Anchors: R7 and R8 for permanent commits, in the modes where entries commit before they are
// synced. Snapshots and changes of members rely on the anchor, and so do the rules about them.
//
//   R7.anchor  a leader's anchor reaches an entry that no quorum has synced
//   R8.anchor  or one of an earlier term, which a later leader can still replace
//   R12.synced a follower reports as synced an entry that is not its leader's
#pragma once

#include "sim/oracle/invariants/checker.h"
#include "sim/oracle/invariants/memberships.h"
#include "sim/oracle/invariants/per_replica.h"

#include <cstdint>

namespace brokersim {

class Anchors : Checker {
public:
    Anchors(const Evidence& evidence, const broker::Tuning& tuning)
        : Checker{evidence},
          applies_{tuning.wal.durability != broker::Durability::fsync},
          members_{topics_},
          seen_{topics_} {}

    void on(const BecameLeader& event) {
        const auto& [node, leader, now] = event;
        seen_.at(node, leader.partition()) = leader.raft().anchor();
    }
    void on(const LeaderStepped& event) {
        const auto& [node, leader] = event;
        if (applies_ && leader.raft().anchor() > seen_.at(node, leader.partition())) {
            check(node, leader);
        }
    }
    void on(const ReplyHandled<MessageKind::heartbeat_reply>& event);

private:
    /// Since its reply, a voter may have lost the entry, or replaced it for a later leader.
    [[nodiscard]] bool may_have_synced(const broker::Member& voter, PartitionId partition,
                                       LossLedger::EntryKey entry, Term term) const;
    void check(std::uint32_t node, const broker::Replica& leader);

    bool applies_;
    Memberships members_;
    PerReplica<LogIndex> seen_;
};

}  // namespace brokersim
