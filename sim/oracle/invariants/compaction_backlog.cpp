// Measures a backlog each time it has doubled, which is constant work for each entry.
#include "sim/oracle/invariants/compaction_backlog.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

namespace brokersim {

std::uint64_t CompactionBacklog::replaceable(const InfoLog& memory,
                                             const broker::Replica& replica) const {
    const broker::raft::Raft& raft = replica.raft();
    const EntryInfo* const anchored = memory.at(raft.anchor());
    if (anchored == nullptr || replica.records().ending() || replica.wal().compacting()) {
        return 0;
    }
    // The entry with the last deleted record may hold later ones, too.
    std::uint64_t const needed = memory.index_of(anchored->log_start - 1).value();
    LogIndex last =
        std::min({LogIndex{needed - std::min<std::uint64_t>(needed, tuning_.trailing + 1)},
                  raft.stable(), replica.wal().progress().flushed()});
    if (const auto* const leader = std::get_if<broker::raft::Leader>(&raft.role())) {
        for (const broker::raft::Peer& peer : leader->peers()) {
            last = peer.contact.heard_lately() ? std::min(last, peer.progress.match()) : last;
        }
    }
    return last.value() - std::min(last, raft.log().start()).value();
}

void CompactionBacklog::on(const LogStartMoved& event) {
    const auto& [node, replica] = event;
    PartitionId const partition = replica.partition();
    if (logs_.lineage(partition) != Term{}) {
        return;  // a legal loss may have taken the entries that moved the start
    }
    const broker::raft::Log& log = replica.raft().log();
    const InfoLog& memory = logs_.memory(node, partition);
    std::uint64_t const entries = replaceable(memory, replica);
    Backlog& backlog = backlogs_.at(node, partition);
    if (backlog.snapshot != log.start() || entries < backlog.entries) {
        backlog = Backlog{log.start()};
    }
    violations_.checked(Rule::l8);
    if (entries < tuning_.snapshot_threshold || entries <= 2 * backlog.entries) {
        return;
    }
    backlog.entries = entries;
    std::uint64_t bytes = 0;
    for (LogIndex index = log.first_index(); index <= log.start() + entries; ++index) {
        bytes += memory.at(index)->batch_bytes;
    }
    bool const is_due = bytes >= log.snapshot_bytes().size() * tuning_.snapshot_ratio;
    if (is_due && std::exchange(backlog.was_due, true)) {
        violations_.add("L8.backlog", node, [&] {
            return fmt::format("n{} keeps {} deleted entries of {} that a snapshot could replace",
                               node, entries, topics_.label(partition));
        });
    }
}

}  // namespace brokersim
