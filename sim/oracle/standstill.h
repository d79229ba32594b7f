// Standstill: which partitions cannot make progress after the faults, because of damage to disks
// and not by the broker's fault.
//
// A partition is excused if faults have left too few of its voters with a trustworthy disk. A
// standstill that no injected damage explains is a bug of the broker.
#pragma once

#include "sim/oracle/oracle.h"

namespace brokersim {

class Standstill {
public:
    explicit Standstill(const Oracle& oracle)
        : oracle_{oracle},
          excuses_(oracle.topics.partitions().size()),
          deadlocks_(excuses_.size()) {}

    /// Recomputes which partitions are excused. Requires that the faults have ended.
    void update();
    [[nodiscard]] bool is_excused(PartitionId id) const { return !excuses_[id.value()].empty(); }
    /// By partition, why it cannot make progress; empty: it can.
    [[nodiscard]] const std::vector<std::string>& excuses() const { return excuses_; }
    /// The same right now, also for a partition that does not exist.
    [[nodiscard]] std::string excuse_for(PartitionId partition) const;

    /// Whether each partition has a healed voter that could win an election.
    [[nodiscard]] bool can_elect() const;
    /// Excuses partitions in which no replica can ever win an election. Returns whether it excused
    /// any new one.
    bool excuse_deadlocks();

private:
    enum class Fences : std::uint8_t { obeyed, ignored };
    [[nodiscard]] bool can_elect(PartitionId partition, Fences fences) const;
    [[nodiscard]] std::string deadlock_of(PartitionId partition) const;
    /// The ids of the faults that damaged this host's disk, or else another cause of damage for
    /// which the broker is not to blame; empty: none.
    [[nodiscard]] std::string damage_of(const Host& host) const;

    const Oracle& oracle_;
    std::vector<std::string> excuses_;    // by partition
    std::vector<std::string> deadlocks_;  // by partition
};

}  // namespace brokersim
