// Finds the leaders that only their own disk holds up.
#include "sim/world/stall_rule.h"

#include "sim/oracle/model/quorum.h"
#include "sim/world/cluster.h"
#include "sim/world/replica_table.h"

#include <fmt/core.h>

namespace brokersim {

using broker::LogIndex;
using broker::PartitionId;

StallRule::StallRule(const Setting& setting, RunChecks& checks, const Cluster& cluster,
                     const ProgressWatch& watch, Duration window)
    : setting_{setting},
      checks_{checks},
      cluster_{cluster},
      watch_{watch},
      stalls_{setting.config.brokers, setting.topics.partitions().size()},
      window_{window} {}

bool StallRule::should_leave(const Host& leader, const broker::Replica& replica) {
    const broker::raft::Raft& raft = replica.raft();
    LogIndex const waiting = raft.stable().next();
    const EntryInfo* const entry =
        checks_.model()[replica.partition()].log_of(leader.number).at(waiting);
    if (entry == nullptr) {
        return false;
    }
    Time const now = setting_.now();
    bool const others_store_it = has_quorum(raft.configuration(), [&](const broker::Member& voter) {
        const Host& host = cluster_[voter.id.value() - 1];
        return host.index() != leader.index() && watch_.works(host.index(), now) &&
               watch_.exchange(leader.index(), host.index(), now) && host.disk_uuid == voter.disk &&
               checks_.truth()
                   .stored_log(host.number, replica.partition())
                   .holds(waiting, entry->chain);
    });
    // runs_freely() is tested last, because it visits all replicas.
    return others_store_it && leader.runs_freely(now);
}

void StallRule::look(PartitionId partition) {
    Time const now = setting_.now();
    for (const Host& host : cluster_.hosts()) {
        const broker::Replica* const replica = host.serving(partition);
        StallWatch::View view;
        if (replica != nullptr && replica->leads()) {
            view = {replica->raft().term(), replica->raft().stable(), should_leave(host, *replica)};
        }
        stalls_.look(partition.value(), host.index(), view, now);
        if (!view.should_leave) {
            continue;
        }
        checks_.violations().checked(Rule::l7);
        std::uint32_t replicas = 0;
        for (const Host& other : cluster_.hosts()) {
            replicas |= other.serving(partition) != nullptr ? 1U << other.index() : 0U;
        }
        // Extend the allowed time by the link delays of four round trips. Double it on a lossy
        // network, as rule L6 does, since heartbeats and their answers may be lost.
        Duration const window =
            (window_ + watch_.delay_among(replicas, now) * 8) * (watch_.is_lossy(now) ? 2 : 1);
        if (stalls_.overdue(partition.value(), host.index(), window, now)) {
            std::size_t const earlier = checks_.violations().list().size();
            checks_.violations().add("L7", host.number, [&] {
                return fmt::format(
                    "n{} has led {} for {} ms although its own disk stores nothing after index {}, "
                    "which a quorum of the others does",
                    host.number, setting_.topics.label(partition), window.nanoseconds() / 1'000'000,
                    view.stored.value());
            });
            checks_.violations().add_exhibits(earlier, [&](const Violation&) {
                return replica_table(cluster_.hosts(), setting_.topics, partition);
            });
        }
    }
}

}  // namespace brokersim
