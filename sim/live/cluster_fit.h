// Adapts a run's configuration to an existing cluster.
#pragma once

#include "scenarios/src/format/run_config.h"

#include <cstdint>
#include <string>

namespace brokersim {

struct ClusterShape {
    std::uint32_t brokers = 0;
    std::string topic;  // the value of --topic; empty: the run creates its own topics
    std::uint32_t topic_partitions = 0;
    std::uint64_t rate = 1;  // messages per second at most
};

void fit_to_cluster(RunConfig& config, const ClusterShape& cluster);

}  // namespace brokersim
