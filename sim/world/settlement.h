// Settlement: checks that the cluster recovers once the faults are over. It fails after one
// window without progress (settle_progress.h), or when the time that the scenario sets is over.
//
//   L1  every partition has a leader that has committed in its own term
//   L2  a fresh acks=all message is acknowledged, and each consumer that is behind receives records
//   L3  the replicas of a partition are equal, also those on new disks, and nothing is left of
//       deleted ones
//   L4  every request of a producer is answered
//   G4  every consumer group is stable, and has read its partitions (group_progress.h)
//
// Partitions whose standstill is excused (standstill.h) are left out. All of it must hold for two
// election timeouts. The cluster has settled once its metadata is right, too (metadata_rule.h).
#pragma once

#include "sim/clients/setting.h"
#include "sim/world/group_progress.h"
#include "sim/world/host.h"
#include "sim/world/run_checks.h"
#include "sim/world/settle_progress.h"

#include <cstdint>
#include <optional>
#include <vector>

namespace brokersim {

class ClientSet;
class Cluster;
class HealedCore;
class Processes;
class Standstill;
class TopicLives;

class Settlement {
public:
    Settlement(const Setting& setting, RunChecks& checks, const Cluster& cluster,
               Processes& processes, ClientSet& clients, TopicLives& lives, HealedCore& core,
               Standstill& standstill);

    /// Sets the deadline. Called when the faults have ended and the nodes start again.
    void begin();
    /// Checks all conditions again. Returns true if the cluster has settled or the deadline has
    /// passed.
    [[nodiscard]] bool check();
    [[nodiscard]] const std::optional<Stuck>& stuck() const { return stuck_; }

private:
    /// The first condition that does not hold yet; nullopt if all hold.
    [[nodiscard]] std::optional<Stuck> unsettled();
    /// Builds the report of a condition that does not hold. Calls `text` only at the deadline,
    /// since check() reports nothing before it.
    template <class Text>
    [[nodiscard]] Stuck unmet(const char* id, std::optional<broker::PartitionId> partition,
                              const Text& text) const;
    [[nodiscard]] std::optional<Stuck> half_created() const;
    [[nodiscard]] std::optional<Stuck> half_deleted() const;
    [[nodiscard]] std::optional<Stuck> leaderless() const;
    [[nodiscard]] std::optional<Stuck> unanswered_producer() const;
    /// L2: sends one fresh message to each partition, and reports while any is unacknowledged.
    [[nodiscard]] std::optional<Stuck> unacknowledged_message();
    [[nodiscard]] std::optional<Stuck> differing_replicas() const;
    [[nodiscard]] std::optional<Stuck> differing_replicas(const broker::PartitionInfo& info) const;
    /// Reports an accepted membership change that is still pending although all its voters run.
    [[nodiscard]] std::optional<Stuck> waiting_change(broker::PartitionId partition) const;
    [[nodiscard]] bool log_starts_agree(const broker::Replica& one,
                                        const broker::Replica& other) const;
    [[nodiscard]] bool are_equal(std::uint32_t leader, const broker::Replica& leading,
                                 std::uint32_t node, const broker::Replica& replica) const;
    [[nodiscard]] std::optional<Stuck> starved_consumer();
    [[nodiscard]] std::optional<Stuck> stalled_group();
    [[nodiscard]] std::optional<Stuck> misinformed_broker() const;
    /// Whether the rules apply to the partition.
    [[nodiscard]] bool counts(broker::PartitionId partition) const;
    [[nodiscard]] bool takes_messages(broker::PartitionId partition) const;
    [[nodiscard]] Time new_deadline() const;

    Setting setting_;
    RunChecks& checks_;
    const Cluster& cluster_;
    Processes& processes_;
    ClientSet& clients_;
    TopicLives& lives_;
    HealedCore& core_;
    Standstill& standstill_;
    GroupProgress groups_;
    SettleProgress progress_;
    Time deadline_;
    std::optional<Time> settled_since_;
    bool awaits_notices_ = false;     // the deadline was extended for metadata to spread
    std::vector<bool> message_sent_;  // by partition
    /// By consumer and partition: how many fetches had advanced the consumer at the first check.
    /// -1: not checked yet; INT64_MAX: it has since advanced, or reached the end of the log.
    std::vector<std::vector<std::int64_t>> first_moves_;
    std::optional<Stuck> stuck_;
};

}  // namespace brokersim
