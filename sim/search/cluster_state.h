// ClusterState: reduces the replicas of each partition to an abstract state, which has no numbers
// and no names of brokers. Two runs that differ only in these pass through the same states.
#pragma once

#include "broker_core/broker/replica.h"
#include "broker_core/broker/topics.h"

#include <cstdint>
#include <vector>

namespace brokersim {

class ClusterState {
public:
    ClusterState() = default;
    explicit ClusterState(const broker::Topics& topics);

    /// Copies the state of a replica; nullptr: the broker has none. Returns whether it has changed.
    bool update(std::uint32_t broker, broker::PartitionId partition,
                const broker::Replica* replica);
    /// The process of the broker has ended, or begins anew.
    void forget(std::uint32_t broker);
    /// A hash of the kinds of replica that the partition has now.
    [[nodiscard]] std::uint64_t hash_of(broker::PartitionId partition) const;

private:
    struct Replica {
        bool is_known = false;
        bool is_up = false;
        bool is_joint = false;
        bool has_unsynced = false;
        std::uint8_t role = 0;
        broker::Term term;
        broker::Term last_term;
        broker::LogIndex last;
        broker::LogIndex commit;
        std::size_t voters = 0;

        friend bool operator==(const Replica&, const Replica&) = default;
    };

    std::uint32_t brokers_ = 0;
    std::vector<Replica> replicas_;  // by partition, then by broker
};

}  // namespace brokersim
