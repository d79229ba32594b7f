// ProgressRules: the liveness rules that hold during the faults.
//
//   L6   a healthy majority of a partition's voters keeps committing
//   L7   a leader whose own disk has stalled gives up its leadership
//   L8   a broker whose disk is full frees the space that it can, and keeps committing
//   L9   a follower that has returned catches up, even while clients keep writing
//   L11  a graceful stop finishes in time
//
// It samples the cluster many times in a window. Each rule requires that something happens once its
// conditions have held in every sample for long enough (progress_watch.h).
#pragma once

#include "sim/oracle/oracle.h"
#include "sim/oracle/progress_watch.h"

#include <tuple>

namespace brokersim {

class ProgressRules {
public:
    explicit ProgressRules(Oracle& oracle);

    [[nodiscard]] bool due(Time now) const { return watch_.due(now); }
    void look();
    /// The number of complete time windows in which L6 applied to some partition.
    [[nodiscard]] std::uint64_t windows() const { return watch_.windows(); }

private:
    using Configurations = std::vector<const Configuration*>;

    /// A follower that lacks committed entries.
    struct Lag {
        Time since;
        /// The first committed entry that it lacks, the leader's term and its own incarnation.
        std::tuple<LogIndex, Term, std::uint32_t> state;
        std::uint64_t unstored = 0;  // the most entries that waited for its disk
        Duration delay = {};  // the largest delay that faults added on the link from the leader
    };
    struct Replica {
        LogIndex stored;  // at the last sample
        StallWatch stall;
        Lag lag;
    };
    struct FullDisks {
        std::uint64_t state = 0;  // a hash of incarnations, stored indexes and allocated bytes
        Lasting unchanged;
    };

    void look_at_host(const Host& host);
    void check_shutdown(const Host& host);
    void check_stall(const Host& host, PartitionId partition);
    void check_catch_up(PartitionId partition);
    void check_full_disks(PartitionId partition, bool is_calm);
    void check_commits(PartitionId partition);

    [[nodiscard]] ProgressWatch::View view_of(PartitionId partition);
    /// Whether the hosts in the bit mask `set` can elect a leader and commit: they must be a quorum
    /// in each of the cluster's configurations, and in that of their own most up-to-date log.
    [[nodiscard]] bool is_quorum(PartitionId partition, std::uint32_t set,
                                 const Configurations& of_cluster) const;
    /// If some quorum was healthy and connected for a whole window, returns the least time by which
    /// link delays within such a quorum extend the window. Otherwise nullopt: L6 does not apply.
    [[nodiscard]] std::optional<Duration> healthy_quorum_extension(PartitionId partition) const;
    /// Reports a violation with the table of the partition's replicas.
    void report(std::string_view id, std::uint32_t node, PartitionId partition, std::string text);

    Oracle& oracle_;
    Duration round_;   // from a leader to a follower's disk and back
    Duration window_;  // how long a healthy quorum may take to commit one entry
    ProgressWatch watch_;
    PerReplica<Replica> replicas_;
    std::vector<ShutdownWatch> shutdowns_;  // by host
    std::vector<std::uint64_t> refusals_;   // by host: operations refused for lack of space so far
    std::vector<FullDisks> full_disks_;     // by partition; empty: no disk can fill
};

}  // namespace brokersim
