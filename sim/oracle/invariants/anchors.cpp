// Compares a leader's new anchor with what the disks have synced.
#include "sim/oracle/invariants/anchors.h"

#include "sim/oracle/invariants/quorum.h"

#include <fmt/core.h>

#include <utility>

namespace brokersim {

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
    // Since its reply, a voter may have lost the entry, or replaced it for a later leader.
    auto const may_have_synced = [&](const broker::Member& voter) {
        return truth_.durable_log(voter.id.value(), partition).holds(anchor, entry->chain) ||
               losses_.reason(voter, partition, anchor, entry->chain) ||
               truth_.term_of(voter, partition) > term;
    };
    violations_.checked(Rule::r7);
    if (!memory.any_configuration_since(before, members_.at(partition, memory, before),
                                        [&](const broker::raft::Configuration& members) {
                                            return has_quorum(members, may_have_synced);
                                        })) {
        complain("R7.anchor", "no quorum has synced");
    }
}

}  // namespace brokersim
