// Anchors: R7 and R8 for permanent commits, in the modes where entries commit before they are
// synced. Snapshots and changes of members rely on the anchor, and so do the rules about them.
#pragma once

#include "sim/oracle/invariants/checker.h"

namespace brokersim {

class Anchors : Checker {
public:
    using Checker::Checker;
    static bool applies(const Evidence& evidence) {
        return evidence.tuning.wal.durability != broker::Durability::fsync;
    }

    void on(const BecameLeader& e) { seen_[e] = e.raft().anchor(); }

    void on(const ReplyHandled<MessageKind::heartbeat_reply>& e) {
        if (e.reply.index > seen_[e]) {
            require("R12.synced", may_have_synced(e, e.from(), e.reply.index), e.reply.from.value(),
                    "reports entry {} of {} as synced, and lacks that entry of its leader n{}",
                    e.reply.index, e.model.name, e.node);
        }
    }

    void on(const LeaderStepped& e) {
        LogIndex const anchor = e.raft().anchor();
        if (anchor <= seen_[e] || e.log().at(anchor) == nullptr) {
            return;
        }
        require("R8.anchor", e.log()[anchor].term == e.raft().term(), e.node,
                "leads {} in term {} and takes entry {} for permanent, which is of an earlier term",
                e.model.name, e.raft().term(), anchor);
        auto const has_synced = [&](const Configuration& members) {
            return has_quorum(members, [&](const broker::Member& voter) {
                return may_have_synced(e, voter, anchor);
            });
        };
        require("R7.anchor", e.log().any_members_since(std::exchange(seen_[e], anchor), has_synced),
                e.node,
                "leads {} in term {} and takes entry {} for permanent, which no quorum has synced",
                e.model.name, e.raft().term(), anchor);
    }

private:
    /// Since its reply, a voter may have lost the entry, or replaced it for a later leader.
    [[nodiscard]] bool may_have_synced(const AtReplica& leader, const broker::Member& voter,
                                       LogIndex index) const {
        const EntryInfo* const entry = leader.log().at(index);
        PartitionId const partition = leader.model.id;
        return entry != nullptr &&
               (disks_.durable_log(voter.id.value(), partition).holds(index, entry->chain) ||
                model_.losses.reason(voter, partition, index, entry->chain) ||
                disks_.term_of(voter, partition) > leader.raft().term());
    }

    PerReplica<LogIndex> seen_{topics_};
};

}  // namespace brokersim
