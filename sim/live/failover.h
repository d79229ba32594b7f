// Whether a scenario is about a failover: another broker takes over from a leader.
#pragma once

#include "scenarios/src/format/run_config.h"

#include <cstdint>
#include <vector>

namespace brokersim {

enum class Failover : std::uint8_t {
    none,
    provoked,  // a scripted fault stops or isolates the leader of a replicated topic
    expected,  // as `provoked`, and the scenario expects an election or a deposed leader
};

/// topics: with the scenario's replication factors, before they are reduced to fit a smaller
/// cluster. plan: the faults that the round plays.
Failover failover_of(const ExpectSpec& expect, const std::vector<broker::TopicConfig>& topics,
                     const std::vector<Element>& plan);

}  // namespace brokersim
