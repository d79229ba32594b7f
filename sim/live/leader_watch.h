// LeaderWatch: polls the cluster's metadata for the leader and the replicas of each partition.
#pragma once

#include "broker_core/broker/topics.h"
#include "sim/live/topic_metadata.h"

#include <atomic>
#include <cstdint>
#include <mutex>
#include <optional>
#include <thread>
#include <vector>

namespace brokersim {

/// The metadata of one partition, from whichever broker answered. Brokers are indexes into
/// LeaderWatch's `ids`.
struct PartitionHolders {
    std::optional<std::uint32_t> leader;  // nullopt: no leader, or an unknown one
    std::vector<std::uint32_t> replicas;
    std::optional<std::int32_t> unknown_leader;  // the leader's id, if `ids` lacks it
    bool is_denied = false;                      // the answering broker knows no such partition
};

class LeaderWatch {
public:
    /// topics: must exist on the cluster. addresses: HOST:PORT, separated by commas. ids: the
    /// cluster's broker ids of n1, n2, ..
    LeaderWatch(const broker::Topics& topics, const std::string& addresses,
                std::vector<std::int32_t> ids);
    LeaderWatch(const LeaderWatch&) = delete;
    LeaderWatch& operator=(const LeaderWatch&) = delete;
    ~LeaderWatch();

    /// The latest metadata, by partition id.
    [[nodiscard]] std::vector<PartitionHolders> holders() const;

private:
    void watch();
    [[nodiscard]] PartitionHolders holders_of(const PartitionMetadata& partition) const;
    [[nodiscard]] std::optional<std::uint32_t> place_of(std::int32_t id) const;

    std::vector<std::int32_t> ids_;
    TopicMetadata metadata_;
    mutable std::mutex mutex_;
    std::vector<PartitionHolders> holders_;
    std::atomic<bool> stops_ = false;
    std::thread thread_;
};

}  // namespace brokersim
