// Which reason each loss gets, and when an excuse ends.
#include "sim/oracle/loss_ledger.h"

#include <algorithm>

namespace brokersim {

LossLedger::LossLedger(std::uint32_t nodes, std::uint32_t partitions, broker::Durability durability,
                       DiskTruth& truth)
    : truth_{truth}, counts_synced_{durability == broker::Durability::fsync} {
    nodes_.resize(nodes);
    for (Node& node : nodes_) {
        node.replicas.resize(partitions);
    }
    truth.report_to(*this);
}

std::optional<LossReason> LossLedger::reason(const broker::Member& voter, PartitionId partition,
                                             LogIndex index, std::uint64_t chain) const {
    std::uint32_t const node = voter.id.value();
    const Replica& of = replica(node, partition);
    if (truth_.disk_of(node) == voter.disk && of.under_repair.contains({index, chain})) {
        return LossReason::under_repair;
    }
    if (auto const excuse = of.excuses.find({index, chain}); excuse != of.excuses.end()) {
        return excuse->second.reason;
    }
    if (of.overwritten.contains({index, chain})) {
        return LossReason::overwritten;
    }
    auto const lost = of.within_budget.find(voter.disk);
    if (lost != of.within_budget.end() && lost->second.contains(index, chain)) {
        return LossReason::within_budget;
    }
    return std::nullopt;
}

bool LossLedger::may_lack(PartitionId partition, LogIndex index, std::uint64_t chain,
                          Term leader) const {
    return std::any_of(nodes_.begin(), nodes_.end(), [&](const Node& node) {
        const Excuses& excuses = node.replicas[partition.value()].excuses;
        auto const excuse = excuses.find({index, chain});
        return excuse != excuses.end() && leader <= excuse->second.restored_in;
    });
}

void LossLedger::note_reverting(std::uint32_t node, const std::vector<LogIndex>& committed) {
    std::vector<EntryKey>& held = nodes_[node - 1].reverted_from;
    held.clear();
    for (std::uint32_t number = 0; number < committed.size(); ++number) {
        const FoldedLog& stored = truth_.stored_log(node, PartitionId{number});
        LogIndex const index = std::min(stored.last_index(), committed[number]);
        const Link* const link = stored.at(index);
        held.emplace_back(index, link == nullptr ? 0 : link->chain);
    }
}

bool LossLedger::has_caught_up(std::uint32_t node) const {
    const std::vector<EntryKey>& held = nodes_[node - 1].reverted_from;
    for (std::uint32_t number = 0; number < held.size(); ++number) {
        auto const& [index, chain] = held[number];
        if (index != LogIndex{} &&
            !truth_.stored_log(node, PartitionId{number}).holds(index, chain)) {
            return false;
        }
    }
    return true;
}

void LossLedger::note_excess(BudgetExcess excess, bool silently) {
    excesses_.push_back(std::move(excess));
    silently_exceeded_ = silently_exceeded_ || silently;
}

LossLedger::Excuses LossLedger::declare_gone(std::uint32_t node, PartitionId partition,
                                             const std::vector<EntryKey>& lacked) {
    Replica& of = replica(node, partition);
    Excuses before = of.excuses;
    for (const EntryKey& entry : of.under_repair) {
        of.excuses.insert_or_assign(entry, Excuse{LossReason::forced_reconfiguration, any_term});
    }
    for (const EntryKey& entry : lacked) {
        auto const has_lost = [&](const Node& other) {
            const Replica& copy = other.replicas[partition.value()];
            return copy.under_repair.contains(entry) ||
                   std::ranges::any_of(copy.within_budget, [&](const auto& disk) {
                       return disk.second.contains(entry.first, entry.second);
                   });
        };
        if (std::ranges::any_of(nodes_, has_lost)) {
            of.excuses.insert_or_assign(entry,
                                        Excuse{LossReason::forced_reconfiguration, any_term});
        }
    }
    return before;
}

void LossLedger::take_back(std::uint32_t node, PartitionId partition, Excuses before) {
    replica(node, partition).excuses = std::move(before);
}

void LossLedger::reverting(std::uint32_t node, Setback cause) {
    Node& owner = nodes_[node - 1];
    for (Replica& of : owner.replicas) {
        of.lost_last = 0;
    }
    owner.losing.reset();
    if (!counts_synced_) {
        owner.losing = LossReason::not_synced;
    } else if (cause == Setback::power_loss && std::exchange(owner.disk.next_power_loss, false)) {
        owner.losing = LossReason::beyond_budget;
    }
}

void LossLedger::reverted(std::uint32_t node, PartitionId partition, const FoldedLog& before) {
    const FoldedLog& left = truth_.written_log(node, partition);
    Replica& of = replica(node, partition);
    std::optional<LossReason> const reason = nodes_[node - 1].losing;
    LogIndex const first = before.last_shared_with(left).next();
    if (!reason) {
        if (first <= before.last_index()) {
            of.within_budget[truth_.disk_of(node)].add_suffix(before, first);
        }
        return;
    }
    for (LogIndex i = first; i <= before.last_index(); ++i) {
        of.excuses.insert_or_assign({i, before.at(i)->chain}, Excuse{*reason, any_term});
        ++of.lost_last;
    }
}

void LossLedger::gave_up(std::uint32_t node, PartitionId partition, const FoldedLog& before,
                         bool under_repair) {
    const FoldedLog& left = truth_.written_log(node, partition);
    Replica& of = replica(node, partition);
    for (LogIndex i = before.last_shared_with(left).next(); i <= before.last_index(); ++i) {
        EntryKey const entry{i, before.at(i)->chain};
        if (under_repair) {
            of.under_repair.insert(entry);
        }
        if (nodes_[node - 1].expects_damage) {
            of.excuses.insert_or_assign(entry, Excuse{LossReason::beyond_budget, any_term});
        } else if (!under_repair && !counts_synced_) {
            // B16 has checked that the node never counted it as synced.
            of.excuses.insert_or_assign(entry, Excuse{LossReason::not_synced, any_term});
            of.has_cut_unsynced = true;
        }
    }
}

void LossLedger::overwrite(std::uint32_t node, PartitionId partition, LogIndex first) {
    const FoldedLog& stored = truth_.stored_log(node, partition);
    for (LogIndex i = first; i <= stored.last_index(); ++i) {
        replica(node, partition).overwritten.emplace(i, stored.at(i)->chain);
    }
}

void LossLedger::log_advanced(std::uint32_t node, PartitionId partition) {
    Replica& of = replica(node, partition);
    for (auto entry = of.overwritten.begin(); entry != of.overwritten.end();) {
        if (truth_.stored_log(node, partition).holds(entry->first, entry->second)) {
            ++entry;
        } else {
            of.excuses.insert_or_assign(*entry, Excuse{LossReason::overwritten, any_term});
            entry = of.overwritten.erase(entry);
        }
    }
    // A copy that does not count as stored yet may vanish again without a new excuse.
    for (auto& [entry, excuse] : of.excuses) {
        if (excuse.restored_in == any_term &&
            truth_.stored_log(node, partition).holds(entry.first, entry.second)) {
            excuse.restored_in = truth_.hard_state(node, partition).term;
        }
    }
}

void LossLedger::state_stored(std::uint32_t node, PartitionId partition) {
    if (truth_.hard_state(node, partition).floor == Term{}) {
        replica(node, partition).under_repair.clear();
    }
}

void LossLedger::replacing(std::uint32_t node) {
    for (Replica& of : nodes_[node - 1].replicas) {
        for (const auto& [index, chain] : of.under_repair) {
            of.within_budget[truth_.disk_of(node)].add(index, chain);
        }
        of.under_repair.clear();
    }
}

bool LossLedger::lost_any(PartitionId partition) const {
    return std::any_of(nodes_.begin(), nodes_.end(), [&](const Node& node) {
        return !node.replicas[partition.value()].excuses.empty();
    });
}

}  // namespace brokersim
