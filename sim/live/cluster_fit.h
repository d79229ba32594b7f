// Fits a run to a cluster that runs already.
#pragma once

#include "scenarios/src/draw/run_config.h"

#include <cstdint>
#include <string>

namespace brokersim {

struct ClusterShape {
    std::uint32_t brokers = 0;
    std::string topic;  // of the user; empty: the run has topics of its own
    std::uint32_t topic_partitions = 0;
    std::uint64_t rate = 1;  // messages per second at most
};

void fit_to_cluster(RunConfig& config, const ClusterShape& cluster);

}  // namespace brokersim
