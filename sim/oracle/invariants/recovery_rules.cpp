// What a node recovers from its disk, and what it leaves there.
#include "sim/oracle/invariants/recovery_rules.h"

#include "sim/oracle/disk/owed_log.h"
#include "sim/oracle/disk/proven_frames.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {

RecoveryRules::RecoveryRules(const Evidence& evidence)
    : Checker{evidence}, found_(std::size_t{topics_.brokers()} * topics_.partitions().size()) {}

RecoveryRules::End RecoveryRules::end_at(std::uint32_t node, PartitionId partition,
                                         LogIndex index) const {
    const Link* const link = truth_.written_log(node, partition).at(index);
    return End{index, link == nullptr ? 0 : link->chain};
}

void RecoveryRules::on_start(std::uint32_t node, const Unreadable& damage) {
    std::uint64_t const setbacks = truth_.setbacks(node);
    for (const broker::PartitionInfo& info : topics_.partitions()) {
        Found& found = this->found(node, info.id);
        // The incarnation before this one may have ended before it served: it may have cut nothing.
        if (!found.awaited || found.setbacks != setbacks) {
            // A start that was interrupted may have removed what was damaged, and repaired nothing.
            bool const unrepaired = found.awaited && found.damaged;
            found = Found{};
            found.damaged = unrepaired;
            found.whole = end_at(node, info.id, truth_.written_log(node, info.id).last_index());
            found.owed = found.whole;
            found.state = truth_.hard_state(node, info.id);
            found.setbacks = setbacks;
            found.awaited = true;
        }
        // A power loss has taken synced entries that the base still stands for.
        if (truth_.contradicts_base(node, info.id)) {
            found.damaged = true;
            found.owed = End{};
        } else if (damage) {
            const ReplicaFiles& files = truth_.files(node, info.id);
            LogIndex const end = truth_.written_log(node, info.id).last_index();
            found.damaged = true;
            found.unproven = unproven_frames(files, damage).size();
            found.owed = end_at(node, info.id, owed_end(files, end, damage));
        }
    }
}

void RecoveryRules::on_recovered(std::uint32_t node, const broker::Replica& current,
                                 bool damage_met) {
    Rule const rule = damage_met ? Rule::b16 : Rule::r24;
    PartitionId const partition = current.partition();
    Found& found = this->found(node, partition);
    found.awaited = false;
    // The disk alone cannot tell: a recovery that cuts too much writes down that the log ends
    // there.
    const InfoLog& memory = logs_.memory(node, partition);
    HardState const now = current.raft().ballot().hard_state();
    bool const has_new_floor = now.floor != Term{} && now.floor >= found.state.term;
    // Of damage in the last group nothing behind it says that it was ever whole: it looks torn.
    bool const looks_torn = found.whole.index > found.owed.index &&
                            found.whole.index <= found.owed.index + found.unproven;
    End const due = found.damaged && (has_new_floor || looks_torn) ? found.owed : found.whole;
    const EntryInfo* const own = memory.at(due.index);
    bool const holds_log = due.index == LogIndex{} || (own != nullptr && own->chain == due.chain);
    bool const holds_state =
        now.term > found.state.term ||
        (now.term == found.state.term &&
         (found.state.vote == broker::BrokerId{} || now.vote == found.state.vote));
    violations_.checked(rule);
    if (!holds_log || !holds_state) {
        violations_.add(name_of(rule), node, [&] {
            return fmt::format(
                "n{} recovered {} with a log to {} in term {} (vote n{}); when it started its disk "
                "had a log to {}, undamaged to {}, term {}, vote n{}",
                node, topics_.label(partition), memory.last_index().value(), now.term.value(),
                now.vote.value(), found.whole.index.value(), found.owed.index.value(),
                found.state.term.value(), found.state.vote.value());
        });
    }
    if (has_new_floor && !found.damaged) {
        violations_.add("R24.damage", node, [&] {
            return fmt::format("n{} reports its log of {} as damaged, and its disk is intact", node,
                               topics_.label(partition));
        });
    }
    compare_with_disk(rule, node, partition, "recovered");
}

void RecoveryRules::compare_with_disk(Rule rule, std::uint32_t node, PartitionId partition,
                                      const char* when) {
    const InfoLog& memory = logs_.memory(node, partition);
    const FoldedLog& durable = truth_.durable_log(node, partition);
    const EntryInfo* const last = memory.at(memory.last_index());
    violations_.checked(rule);
    const bool same = last == nullptr ? durable.last_index() == LogIndex{}
                                      : durable.last_index() == memory.last_index() &&
                                            durable.holds(memory.last_index(), last->chain);
    if (!same) {
        violations_.add(name_of(rule), node, [&] {
            return fmt::format("n{} {} {} with a log to {}; durable on its disk is one to {}", node,
                               when, topics_.label(partition), memory.last_index().value(),
                               durable.last_index().value());
        });
    }
}

void RecoveryRules::on_clean_stop(std::uint32_t node) {
    for (const broker::PartitionInfo& info : topics_.partitions()) {
        if (logs_.memory(node, info.id).last_index() != LogIndex{} && !logs_.has_ended(info.id)) {
            compare_with_disk(Rule::b15, node, info.id, "stopped gracefully, leaving");
        }
    }
}

void RecoveryRules::before_honest_power_loss(std::uint32_t node) {
    synced_.assign(topics_.partitions().size(), End{});
    for (const broker::PartitionInfo& info : topics_.partitions()) {
        if (logs_.has_ended(info.id) || losses_.lost_any(info.id)) {
            continue;  // the node may be removing committed entries, legally
        }
        const InfoLog& committed = logs_.committed(info.id);
        const FoldedLog& durable = truth_.durable_log(node, info.id);
        LogIndex last = std::min(committed.last_index(), durable.last_index());
        while (last != LogIndex{} && !durable.holds(last, committed.at(last)->chain)) {
            last = last.previous();
        }
        if (last != LogIndex{}) {
            synced_[info.id.value()] = End{last, committed.at(last)->chain};
        }
    }
}

void RecoveryRules::after_honest_power_loss(std::uint32_t node) {
    for (const broker::PartitionInfo& info : topics_.partitions()) {
        End const synced = synced_[info.id.value()];
        if (synced.index == LogIndex{}) {
            continue;
        }
        const FoldedLog& left = truth_.durable_log(node, info.id);
        violations_.checked(Rule::r24);
        if (!left.holds(synced.index, synced.chain)) {
            violations_.about(info.id, synced.index).add("R24.synced", node, [&] {
                return fmt::format(
                    "n{} had synced the committed entry {} of {}; after a power loss its log ends "
                    "at {}, although its disk lost nothing that was synced",
                    node, synced.index.value(), topics_.label(info.id), left.last_index().value());
            });
        }
    }
}

}  // namespace brokersim
