// CompactionBacklog: deleted records leave the log of a busy partition. Checks L8.backlog.
//
// The rule fires if a snapshot is due and the backlog doubles without one. A leader may keep
// entries for a follower that answers it, and not for a dead one. For idle partitions see
// idle_tails.h.
#pragma once

#include "sim/oracle/invariants/checker.h"
#include "sim/oracle/invariants/per_replica.h"

#include <cstdint>

namespace brokersim {

class CompactionBacklog : Checker {
public:
    CompactionBacklog(const Evidence& evidence, const broker::Tuning& tuning)
        : Checker{evidence}, tuning_{tuning.raft}, backlogs_{topics_} {}

    void on(const LogStartMoved& event);

private:
    struct Backlog {
        LogIndex snapshot;
        std::uint64_t entries = 0;  // at the last check
        bool was_due = false;
    };

    /// How many entries a snapshot could replace now.
    [[nodiscard]] std::uint64_t replaceable(const InfoLog& memory,
                                            const broker::Replica& replica) const;

    broker::RaftTuning tuning_;
    PerReplica<Backlog> backlogs_;
};

}  // namespace brokersim
