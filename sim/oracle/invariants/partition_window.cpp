// Judges the first batch of a step, because the batches of one request are admitted together.
#include "sim/oracle/invariants/partition_window.h"

#include "scenarios/src/format/run_config.h"

#include <fmt/core.h>

namespace brokersim {
namespace {

struct Batches {
    std::uint64_t count = 0;
    std::uint64_t bytes = 0;
};

/// Those of the leader's term from `behind` on, up to the first one that the fact has appended.
Batches batches_of(const InfoLog& log, LogIndex behind, const broker::Fact& fact) {
    Batches batches;
    for (LogIndex index = behind.next(); index <= fact.last; ++index) {
        const EntryInfo& entry = *log.at(index);
        if (entry.control || entry.term != fact.term) {
            continue;
        }
        ++batches.count;
        batches.bytes += entry.batch_bytes;
        if (index >= fact.index) {
            break;
        }
    }
    return batches;
}

}  // namespace

void PartitionWindow::on(const LeaderAppended& event) {
    const auto& [node, leader, fact, now] = event;
    if (logs_.has_ended(fact.partition)) {
        return;
    }
    violations_.checked(Rule::l8);
    // The leader's own counts spare the walk over a window that is not full.
    if ((leader.raft().leadership().uncommitted_bytes() <= uncommitted_max_bytes_ &&
         leader.wal().progress().queued() <= queue_max_) ||
        topics_.topic_of(fact.partition).name == offsets_topic_name) {
        return;
    }
    const InfoLog& log = logs_.memory(node, fact.partition);
    if (batches_of(log, fact.index.previous(), fact).count == 0) {
        return;
    }
    Batches const uncommitted = batches_of(log, leader.raft().commit(), fact);
    if (uncommitted.count > 1 && uncommitted.bytes > uncommitted_max_bytes_) {
        violations_.add("L8.window", node, [&] {
            return fmt::format("n{} has {} bytes of uncommitted batches in {}; it may have {}",
                               node, uncommitted.bytes, topics_.label(fact.partition),
                               uncommitted_max_bytes_);
        });
    }
    Batches const queued = batches_of(log, leader.wal().progress().stored(), fact);
    if (queued.count > queue_max_) {
        violations_.add("L8.window", node, [&] {
            return fmt::format("n{} has {} batches of {} that it has not stored; it may have {}",
                               node, queued.count, topics_.label(fact.partition), queue_max_);
        });
    }
}

}  // namespace brokersim
