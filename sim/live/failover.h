// Whether a scenario is about a failover: another broker takes over from a leader.
#pragma once

#include "scenarios/src/format/run_config.h"

#include <cstdint>
#include <vector>

namespace brokersim {

enum class Failover : std::uint8_t {
    none,
    provoked,  // a scripted fault stops or isolates the leader of a replicated topic
    expected,  // the scenario also expects the probe of an election or of a deposed leader
};

/// topics: as the scenario draws them, even if the cluster has fewer brokers. plan: what is played.
Failover failover_of(const ExpectSpec& expect, const std::vector<broker::TopicConfig>& topics,
                     const std::vector<Element>& plan);

}  // namespace brokersim
