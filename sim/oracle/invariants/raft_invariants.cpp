// Which rules each fact concerns.
#include "sim/oracle/invariants/raft_invariants.h"

namespace brokersim {
namespace {

/// The end of the node's log before this step.
LogIndex end_before(const broker::Node& broker, PartitionId partition) {
    for (const broker::Fact& fact : broker.facts()) {
        if (fact.kind == broker::FactKind::appended && fact.partition == partition) {
            return fact.index.previous();
        }
    }
    return broker.replica(partition)->raft().log().last_index();
}

}  // namespace

RaftInvariants::RaftInvariants(const Evidence& evidence, const broker::Tuning& tuning)
    : Checker{evidence},
      elections_{evidence},
      members_{evidence},
      entries_{evidence, elections_, members_, broker::producer_options(tuning.broker)},
      commits_{evidence, elections_, entries_},
      snapshots_{evidence, elections_, entries_, broker::producer_options(tuning.broker)},
      retention_{evidence, tuning},
      recovery_{evidence} {}

void RaftInvariants::on_step(std::uint32_t node, const broker::Node& broker, Time wall,
                             bool damage_met) {
    wall_ = wall;
    for (const broker::Fact& fact : broker.facts()) {
        if (fact.kind == broker::FactKind::fate) {
            continue;  // of an attempt, not of a replica: attempt_fates.h
        }
        if (fact.kind == broker::FactKind::deleted) {
            commits_.on_deleted(node, fact.partition);
        }
        // Without a replica, an administrator asked for a partition that is not here, and was
        // refused.
        if (!logs_.has_ended(fact.partition) && broker.replica(fact.partition) != nullptr) {
            on_fact(node, broker, fact, damage_met);
        }
    }
    for (const broker::Fact& fact : broker.facts()) {
        if (changes_log(fact) && !logs_.has_ended(fact.partition) &&
            broker.replica(fact.partition) != nullptr) {
            members_.check_current(node, *broker.replica(fact.partition));
        }
    }
}

inline void RaftInvariants::on_fact(std::uint32_t node, const broker::Node& broker,
                                    const broker::Fact& fact, bool damage_met) {
    PartitionId const partition = fact.partition;
    const broker::Replica& current = *broker.replica(partition);
    switch (fact.kind) {
        case broker::FactKind::became_leader:
            entries_.forget_accepted(node, partition);
            elections_.on_leader(node, fact);
            commits_.on_leader(node, partition, fact.term);
            check_producers(node, current);
            break;
        case broker::FactKind::stepped_down:
            elections_.on_stepped_down(node, partition);
            break;
        case broker::FactKind::accepted:
            entries_.on_accepted(node, partition);
            return;  // its entry follows
        case broker::FactKind::truncated:
            if (commits_.on_truncated(node, fact)) {
                retention_.apply_again(node, partition);
            }
            break;
        case broker::FactKind::appended:
            entries_.on_appended(node, current, fact.index, fact.last, false);
            retention_.on_appended(node, fact, wall_);
            if (current.leads() && fact.last == current.raft().log().last_index() &&
                broker.state() == broker::NodeState::running) {
                retention_.check_acting(node, current, wall_);
            }
            break;
        case broker::FactKind::committed:
            on_committed(node, broker, fact);
            break;
        case broker::FactKind::serving:
            begin_with_snapshot(node, current);
            entries_.on_appended(node, current, current.raft().log().first_index(), fact.last,
                                 true);
            recovery_.on_recovered(node, current, damage_met);
            retention_.begin_at(node, current);
            break;
        case broker::FactKind::installed:
            snapshots_.on_installed(node, current);
            if (commits_.on_installed(node, current)) {
                retention_.apply_again(node, partition);
            }
            retention_.begin_at(node, current);
            begin_with_snapshot(node, current);
            break;
        case broker::FactKind::compacted:
            snapshots_.check(node, current);
            break;
        case broker::FactKind::log_start:
            retention_.on_log_start(node, partition, fact);
            break;
        case broker::FactKind::admin_accepted:
        case broker::FactKind::admin_refused:
        case broker::FactKind::transfer_failed:
        case broker::FactKind::fate:
        case broker::FactKind::deleted:
            break;
    }
    entries_.check_accepted(node, partition);
}

inline void RaftInvariants::on_committed(std::uint32_t node, const broker::Node& broker,
                                         const broker::Fact& fact) {
    PartitionId const partition = fact.partition;
    LogIndex const replaced = commits_.on_committed(node, *broker.replica(partition), fact.index,
                                                    end_before(broker, partition));
    if (replaced != LogIndex{}) {
        snapshots_.on_replaced(partition, replaced);
        retention_.on_replaced(partition, replaced);
        cuts_.push_back(partition);
    }
}

void RaftInvariants::begin_with_snapshot(std::uint32_t node, const broker::Replica& current) {
    snapshots_.check(node, current);
    commits_.begin_behind(node, current.partition(), current.raft().log().snapshot());
}

void RaftInvariants::on_down(std::uint32_t node) {
    logs_.forget_node(node);
    for (const broker::PartitionInfo& info : topics_.partitions()) {
        retention_.apply_again(node, info.id);
        elections_.on_stepped_down(node, info.id);
        entries_.forget_accepted(node, info.id);
        elections_.on_disk(node, info.id);
        commits_.on_down(node, info.id);
    }
}

}  // namespace brokersim
