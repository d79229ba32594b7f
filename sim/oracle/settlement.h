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
// election timeouts. The cluster has settled once every broker's metadata is right, too (L3).
#pragma once

#include "sim/clients/kafka_clients.h"
#include "sim/oracle/group_progress.h"
#include "sim/oracle/settle_progress.h"
#include "sim/oracle/standstill.h"

namespace brokersim {

class Settlement {
public:
    Settlement(Oracle& oracle, KafkaClients& clients)
        : standstill{oracle},
          oracle_{oracle},
          clients_{clients},
          groups_{oracle},
          progress_{oracle} {}

    /// Call it when the faults have ended and the nodes start again.
    void begin();
    /// Gives the cluster a whole window from now on.
    void restart_deadline() { deadline_ = new_deadline(); }

    enum class State : std::uint8_t {
        waiting,
        needs_all_hosts,  // the time is over, and the healed hosts alone cannot elect a leader
        over,             // the cluster has settled, or is stuck()
    };
    /// Checks all conditions again.
    [[nodiscard]] State check();
    [[nodiscard]] const std::optional<Stuck>& stuck() const { return stuck_; }
    /// Checks the rules about a cluster at rest. Call it once, when check() is over.
    void conclude();

    Standstill standstill;

private:
    /// A condition that does not hold yet; nullopt if it holds.
    using Unmet = std::optional<Stuck>;

    /// Formats the text only at the deadline, since check() reports nothing before it.
    template <class... Arguments>
    [[nodiscard]] Unmet unmet(RuleId id, std::optional<PartitionId> partition,
                              fmt::format_string<const Arguments&...> text,
                              const Arguments&... arguments) const {
        return Stuck{.id = std::string{id.id},
                     .text = is_late() ? fmt::format(text, arguments...) : std::string{},
                     .partition = partition,
                     .where = id.where};
    }
    /// The first unmet condition of a partition to which the rules apply.
    [[nodiscard]] Unmet of_any_partition(Unmet (Settlement::*condition)(PartitionId));

    [[nodiscard]] Unmet unsettled();
    [[nodiscard]] Unmet half_created();
    [[nodiscard]] Unmet leaderless(PartitionId partition);
    [[nodiscard]] Unmet unanswered_producer();
    [[nodiscard]] Unmet half_deleted();
    [[nodiscard]] Unmet unacknowledged_message();
    [[nodiscard]] Unmet stalled_group();
    [[nodiscard]] Unmet differing_replicas(PartitionId partition);
    [[nodiscard]] Unmet starved_consumer();
    [[nodiscard]] Unmet wrong_metadata(PartitionId partition);

    /// Whether the rules apply to the partition.
    [[nodiscard]] bool counts(PartitionId partition) const {
        return !standstill.is_excused(partition) && oracle_.life(partition).exists;
    }
    [[nodiscard]] bool takes_messages(PartitionId partition) const {
        return counts(partition) && partition.value() != oracle_.config.offsets_partition;
    }
    /// Requires that the partition has a leader.
    [[nodiscard]] const broker::Replica& leading(PartitionId partition) const {
        return *oracle_.leader_of(partition)->replica(partition);
    }
    [[nodiscard]] bool is_late() const { return oracle_.now() >= deadline_; }
    [[nodiscard]] Time new_deadline() const {
        return oracle_.now() + oracle_.config.settle.value_or(progress_.window());
    }

    Oracle& oracle_;
    KafkaClients& clients_;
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
