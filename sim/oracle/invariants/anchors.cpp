// Compares a leader's new anchor with what the disks have synced.
#include "sim/oracle/invariants/anchors.h"

#include "sim/oracle/invariants/quorum.h"

#include <fmt/core.h>

#include <utility>

namespace brokersim {

bool Anchors::may_have_synced(const broker::Member& voter, PartitionId partition,
                              LossLedger::EntryKey entry, Term term) const {
    auto const [index, chain] = entry;
    return truth_.durable_log(voter.id.value(), partition).holds(index, chain) ||
           losses_.reason(voter, partition, index, chain) ||
           truth_.term_of(voter, partition) > term;
}

void Anchors::on(const ReplyHandled<MessageKind::heartbeat_reply>& event) {
    const auto& [node, leader, reply, now] = event;
    PartitionId const partition = leader.partition();
    if (!applies_ || reply.index <= seen_.at(node, partition) || logs_.has_ended(partition)) {
        return;
    }
    const EntryInfo* const entry = logs_.memory(node, partition).at(reply.index);
    violations_.checked(Rule::r12);
    if (entry == nullptr || !may_have_synced({reply.from, reply.from_disk}, partition,
                                             {reply.index, entry->chain}, reply.term)) {
        violations_.add("R12.synced", reply.from.value(), [&] {
            return fmt::format(
                "n{} reports entry {} of {} as synced, and lacks that entry of its leader n{}",
                reply.from.value(), reply.index.value(), topics_.label(partition), node);
        });
    }
}

void Anchors::check(std::uint32_t node, const broker::Replica& leader) {
    PartitionId const partition = leader.partition();
    Term const term = leader.raft().term();
    LogIndex const anchor = leader.raft().anchor();
    LogIndex const before = std::exchange(seen_.at(node, partition), anchor);
    const InfoLog& memory = logs_.memory(node, partition);
    const EntryInfo* const entry = memory.at(anchor);
    if (entry == nullptr || logs_.has_ended(partition)) {
        return;
    }
    auto const complain = [&](const char* id, const char* what) {
        violations_.add(id, node, [&] {
            return fmt::format("n{} leads {} in term {} and takes entry {} for permanent, which {}",
                               node, topics_.label(partition), term.value(), anchor.value(), what);
        });
    };
    violations_.checked(Rule::r8);
    if (entry->term != term) {
        complain("R8.anchor", "is of an earlier term");
    }
    auto const counts = [&](const broker::Member& voter) {
        return may_have_synced(voter, partition, {anchor, entry->chain}, term);
    };
    violations_.checked(Rule::r7);
    if (!memory.any_configuration_since(before, members_.at(partition, memory, before),
                                        [&](const broker::raft::Configuration& members) {
                                            return has_quorum(members, counts);
                                        })) {
        complain("R7.anchor", "no quorum has synced");
    }
}

}  // namespace brokersim
