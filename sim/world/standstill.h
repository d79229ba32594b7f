// Standstill: which partitions cannot make progress after the faults, because of damage to disks
// and not by the broker's fault.
//
// A partition is excused if faults have left too few of its voters with a trustworthy disk. A
// standstill that no injected damage explains is a bug of the broker.
#pragma once

#include "sim/clients/setting.h"
#include "sim/oracle/loss_ledger.h"
#include "sim/world/host.h"

#include <map>
#include <string>
#include <vector>

namespace brokersim {

class Cluster;
class FaultEngine;
class HealedCore;
class TopicLives;

class Standstill {
public:
    Standstill(const Setting& setting, const Cluster& cluster, const LossLedger& losses,
               const TopicLives& lives, const HealedCore& core, const FaultEngine& faults);

    /// Recomputes which partitions are excused. Requires that the run phase has begun.
    void update();
    [[nodiscard]] bool is_excused(broker::PartitionId partition) const {
        return !excuses_[partition.value()].empty();
    }
    /// By partition, why it cannot make progress; empty: it can.
    [[nodiscard]] const std::vector<std::string>& excuses() const { return excuses_; }
    /// Why the partition cannot make progress right now; empty if it can. Unlike excuses(), not
    /// cached.
    [[nodiscard]] std::string excuse_for(broker::PartitionId partition) const;
    /// Whether a disk that silently reverted may have brought back files of deleted partitions.
    [[nodiscard]] bool may_have_restored_files() const;
    /// Excuses partitions in which no replica can ever win an election. Returns whether it excused
    /// any new one.
    bool excuse_deadlocks();

private:
    [[nodiscard]] bool may_be_deadlocked(broker::PartitionId partition) const;
    /// The ids of the faults that damaged this host's disk, separated by spaces; empty: none did.
    [[nodiscard]] std::string faults_of(const Host& host) const;
    /// faults_of(), or else another cause of damage for which the broker is not to blame; empty:
    /// none.
    [[nodiscard]] std::string damage_of(const Host& host) const;

    Setting setting_;
    const Cluster& cluster_;
    const LossLedger& losses_;
    const TopicLives& lives_;
    const HealedCore& core_;
    const FaultEngine& faults_;
    std::vector<std::string> excuses_;    // by partition
    std::vector<std::string> deadlocks_;  // by partition
    std::vector<std::size_t> damaging_;   // the elements of the plan that may damage a disk
    /// Caches faults_of() once all faults have ended, by host number and Host::disks.
    std::map<std::pair<std::uint32_t, std::uint32_t>, std::string> final_faults_;
};

}  // namespace brokersim
