// Measures how long each replica holds deleted records and no others.
#include "sim/oracle/invariants/idle_tails.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {

void IdleTails::measure(std::uint32_t node, const broker::Replica& replica, Time now) {
    PartitionId const partition = replica.partition();
    LogIndex const last = replica.raft().log().last_index();
    Tail& tail = tails_[{node, partition}];
    if (tail.last != last) {
        tail = {last, now};
    }
    violations_.checked(Rule::l8);
    if (now - tail.since > bound_) {
        violations_.add("L8.deleted", node, [&] {
            return fmt::format(
                "n{} keeps the records of {} in its log, {} ms after the last one was deleted",
                node, topics_.label(partition), (now - tail.since).nanoseconds() / 1'000'000);
        });
        tail.since = now;
    }
}

void IdleTails::forget(std::uint32_t node, PartitionId partition) {
    tails_.erase({node, partition});
}

void IdleTails::on(const ProcessEnded& event) {
    std::erase_if(tails_, [&](const auto& each) { return each.first.first == event.node; });
}

bool IdleTails::has_removable_tail(std::uint32_t node, const broker::Replica& replica) const {
    if (!replica.serving() || replica.deleted()) {
        return false;
    }
    const broker::raft::Raft& raft = replica.raft();
    LogIndex const last = raft.log().last_index();
    const EntryInfo* const entry = logs_.memory(node, replica.partition()).at(last);
    if (entry == nullptr || entry->log_start < entry->end_offset ||
        replica.offsets().end_of(raft.log().start()).value() == entry->end_offset) {
        return false;
    }
    if (logs_.has_ended(replica.partition())) {
        return false;  // the replica missed the deletion, and may have replaced that entry since
    }
    // A snapshot replaces only durable, committed entries that no follower is about to need.
    return std::min({raft.leadership().compactable(), raft.stable(),
                     replica.wal().progress().flushed()}) == last &&
           !replica.wal().compacting();
}

}  // namespace brokersim
