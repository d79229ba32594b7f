// RaftInvariants: applies the facts of each step to ClusterLog, through the classes that keep its
// parts and check them on the way:
//   election_rules.h  membership_rules.h  entry_rules.h     commit_rules.h
//   snapshot_rules.h  retention_rules.h   recovery_rules.h
// They depend on each other, so each kind of fact has its own order of calls. Rules that only read
// the logs subscribe to the event stream instead (sim/oracle/event_stream.h).
#pragma once

#include "sim/oracle/invariants/checker.h"
#include "sim/oracle/invariants/commit_rules.h"
#include "sim/oracle/invariants/election_rules.h"
#include "sim/oracle/invariants/entry_rules.h"
#include "sim/oracle/invariants/membership_rules.h"
#include "sim/oracle/invariants/recovery_rules.h"
#include "sim/oracle/invariants/retention_rules.h"
#include "sim/oracle/invariants/snapshot_rules.h"

#include <cstdint>
#include <utility>
#include <vector>

namespace brokersim {

inline bool changes_log(const broker::Fact& fact) {
    return fact.kind == broker::FactKind::appended || fact.kind == broker::FactKind::truncated ||
           fact.kind == broker::FactKind::installed || fact.kind == broker::FactKind::serving;
}

/// Nodes are numbered from 1.
class RaftInvariants : Checker {
public:
    RaftInvariants(const Evidence& evidence, const broker::Tuning& tuning);

    /// A new incarnation of the node begins. damage: what its disk holds and the node cannot read.
    void on_start(std::uint32_t node, const Unreadable& damage = {}) {
        recovery_.on_start(node, damage);
    }
    /// Checks what the last step of the node changed. wall: what its wall clock showed. damage_met:
    /// its disk has given it wrong or unreadable bytes in this incarnation.
    void on_step(std::uint32_t node, const broker::Node& broker, Time wall,
                 bool damage_met = false);
    /// Something became durable on this node.
    void on_disk(std::uint32_t node, PartitionId partition) { elections_.on_disk(node, partition); }
    void on_clean_stop(std::uint32_t node) { recovery_.on_clean_stop(node); }
    void before_honest_power_loss(std::uint32_t node) { recovery_.before_honest_power_loss(node); }
    void after_honest_power_loss(std::uint32_t node) { recovery_.after_honest_power_loss(node); }
    /// The node's memory is gone.
    void on_down(std::uint32_t node);
    /// Its disk is another one, and so it is another voter.
    void on_replaced(std::uint32_t node) { elections_.on_replaced(node); }
    /// An operator declared all voters but these permanently lost.
    void on_forced(PartitionId partition, const std::vector<broker::Member>& left) {
        members_.on_forced(partition, left);
    }
    /// A client wants the records before this offset deleted, whether it gets an answer or not.
    void on_delete_records(PartitionId partition, broker::Offset before) {
        retention_.on_delete_records(partition, before);
    }
    /// B10 of one replica, at the cost of what its log got since the last check.
    void check_producers(std::uint32_t node, const broker::Replica& replica) {
        snapshots_.check_producers(node, replica);
    }
    /// The cluster has settled: the limits of retention have acted.
    void check_retention(std::uint32_t node, const broker::Replica& replica, Time wall) {
        retention_.check_acted(node, replica, wall);
    }

    /// Where the records of a partition begin by its committed log.
    [[nodiscard]] std::int64_t log_start(PartitionId partition) const {
        return retention_.log_start(partition);
    }
    /// How often a node became the leader of a partition.
    [[nodiscard]] std::uint64_t elections(PartitionId partition) const {
        return elections_.elections(partition);
    }
    /// Partitions whose committed log was cut since the last call, after a legal loss.
    [[nodiscard]] std::vector<PartitionId> take_cuts() { return std::exchange(cuts_, {}); }
    [[nodiscard]] bool has_cuts() const { return !cuts_.empty(); }

    void spill(SpillFile& file) const {
        entries_.spill(file);
        commits_.spill(file);
    }

private:
    void on_fact(std::uint32_t node, const broker::Node& broker, const broker::Fact& fact,
                 bool damage_met);
    void on_committed(std::uint32_t node, const broker::Node& broker, const broker::Fact& fact);
    void begin_with_snapshot(std::uint32_t node, const broker::Replica& current);

    ElectionRules elections_;
    MembershipRules members_;
    EntryRules entries_;
    CommitRules commits_;
    SnapshotRules snapshots_;
    RetentionRules retention_;
    RecoveryRules recovery_;
    std::vector<PartitionId> cuts_;
    Time wall_;  // of the node that made the step
};

}  // namespace brokersim
