// TopicMetadata: asks a cluster about the topics of a run, and about no others.
#pragma once

#include "broker_core/broker/topics.h"
#include "sim/live/kafka.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace brokersim {

/// One broker's view of a partition. Brokers are named by the cluster's ids.
struct PartitionMetadata {
    std::int32_t leader = -1;  // -1: no leader
    std::vector<std::int32_t> replicas;
    bool is_denied = false;  // the broker has current metadata, and it lacks this partition
};

class TopicMetadata {
public:
    /// addresses: HOST:PORT, separated by commas.
    TopicMetadata(const broker::Topics& topics, const std::string& addresses);

    /// Fetches the metadata, by partition id; nullopt if no broker answers in time. Blocks.
    [[nodiscard]] std::optional<std::vector<PartitionMetadata>> ask(int timeout_ms) const;

private:
    const broker::Topics& topics_;
    KafkaClient client_;
    std::vector<KafkaTopic> handles_;  // librdkafka requests only topics that have a handle
};

}  // namespace brokersim
