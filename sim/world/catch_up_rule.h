// CatchUpRule: L9, a follower that has returned catches up even while clients keep writing.
//
// While leader and follower are healthy and connected, a follower that lacks committed entries must
// store further ones within a window. The window allows for two transfers of the leader's snapshot:
// a leader that compacts faster than it sends would never have a second copy of anything new.
#pragma once

#include "sim/oracle/progress_watch.h"
#include "sim/world/host.h"
#include "sim/world/run_checks.h"

namespace brokersim {

class Cluster;

class CatchUpRule {
public:
    /// watch: must have sampled all hosts and links before each look(). window: how long a healthy
    /// quorum may take to commit one entry. round: the round trip from the leader to the follower's
    /// disk.
    CatchUpRule(const Setting& setting, RunChecks& checks, const Cluster& cluster,
                const ProgressWatch& watch, Duration window, Duration round);

    void look(broker::PartitionId partition);

private:
    /// A follower that has stored nothing since then.
    struct Wait {
        Time since;
        /// The first committed entry that it lacks, the leader's term and its own incarnation.
        std::tuple<broker::LogIndex, broker::Term, std::uint32_t> state;
        std::uint64_t unstored = 0;  // the most entries that waited for its disk
        Duration delay = {};  // the largest delay that faults added on the link from the leader
    };

    [[nodiscard]] const Host* leader_of(broker::PartitionId partition) const;
    [[nodiscard]] bool must_advance(const Host& leader, const Host& host,
                                    broker::PartitionId partition) const;

    Setting setting_;
    RunChecks& checks_;
    const Cluster& cluster_;
    const ProgressWatch& watch_;
    Duration window_;
    Duration round_;
    PerReplica<Wait> waits_;
};

}  // namespace brokersim
