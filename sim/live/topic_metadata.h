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
    std::int32_t leader = -1;  // none
    std::vector<std::int32_t> replicas;
    bool is_denied = false;  // the broker knows its cluster, and no such partition in it
};

class TopicMetadata {
public:
    /// addresses: HOST:PORT, separated by commas.
    TopicMetadata(const broker::Topics& topics, const std::string& addresses);

    /// By partition id; nothing: no broker has answered in time. Blocks.
    [[nodiscard]] std::optional<std::vector<PartitionMetadata>> ask(int patience_ms) const;

private:
    const broker::Topics& topics_;
    KafkaClient client_;
    std::vector<KafkaTopic> handles_;  // librdkafka asks for the topics that have one
};

}  // namespace brokersim
