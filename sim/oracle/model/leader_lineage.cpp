// One record for each election tells the terms of every leader's log.
#include "sim/oracle/model/leader_lineage.h"

#include <algorithm>
#include <ranges>

namespace brokersim {

void LeaderLineage::on_elected(Term term, const InfoLog& log, bool after_legal_loss) {
    LogIndex last = log.last_index();
    while (log.at(last) != nullptr && log.at(last)->term >= term) {
        last = last.previous();
    }
    Term const built_on = log.at(last) == nullptr ? Term{} : log.at(last)->term;
    auto const before = leaders_.find(built_on);
    bool const unexcused = before != leaders_.end() && before->second.unexcused;
    leaders_[term] = Leader{last.next(), built_on, after_legal_loss, unexcused};
}

void LeaderLineage::on_first_commit(Term term, const InfoLog& log) {
    Leader& leader = leaders_[term];
    if (const EntryInfo* const first = log.at(leader.first_own)) {
        leader.committed = first->chain;
    }
}

bool LeaderLineage::lacks(Term leader, LogIndex index, Term written) const {
    for (auto at = leaders_.find(leader); at != leaders_.end();
         at = leaders_.find(at->second.built_on)) {
        if (at->second.built_on <= written) {
            return at->second.built_on < written || at->second.first_own <= index;
        }
    }
    return false;
}

bool LeaderLineage::excuses(const LossLedger& losses, PartitionId partition, LogIndex index,
                            Term written, Term leader) const {
    if (leader == LossLedger::any_term) {
        for (const auto& [term, each] : leaders_ | std::views::reverse) {
            if (each.committed || excuses(losses, partition, index, written, term)) {
                return !each.committed;
            }
        }
        return false;
    }
    auto const at = leaders_.find(leader);
    if (at == leaders_.end() || !at->second.after_legal_loss || at->second.unexcused ||
        at->second.built_on <= written) {
        return false;
    }
    auto const is_undone = [&](const auto& between) {
        const Leader& other = between.second;
        return !other.committed ||
               losses.may_lack(partition, other.first_own, *other.committed, leader);
    };
    return lacks(leader, index, written) &&
           std::all_of(leaders_.upper_bound(at->second.built_on), at, is_undone);
}

}  // namespace brokersim
