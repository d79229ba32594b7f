// LeaderWatch: asks the cluster again and again which brokers lead and hold each partition.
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

/// Of one partition, as any broker says. Brokers are their places in `ids`.
struct PartitionHolders {
    std::optional<std::uint32_t> leader;  // nothing: none
    std::vector<std::uint32_t> replicas;
    std::optional<std::int32_t> unknown_leader;  // its id, which `ids` lacks
    bool is_denied = false;                      // that broker knows no such partition
};

class LeaderWatch {
public:
    /// topics: whose names the cluster knows. addresses: HOST:PORT, separated by commas. ids: that
    /// the cluster gives to its brokers.
    LeaderWatch(const broker::Topics& topics, const std::string& addresses,
                std::vector<std::int32_t> ids);
    LeaderWatch(const LeaderWatch&) = delete;
    LeaderWatch& operator=(const LeaderWatch&) = delete;
    ~LeaderWatch();

    /// By partition id.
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
