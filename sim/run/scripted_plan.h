// Turns the random plan of one seed into a scenario with explicit faults.
#pragma once

#include "scenarios/src/format/scenario.h"

#include <cstdint>
#include <vector>

namespace brokersim {

/// Returns the scenario with its random faults replaced by `plan`, which `seed` drew for it. Each
/// fault fires as it did; one that found no target may miss again. The values that the plan depends
/// on become fixed as well: the numbers of brokers and partitions, and the durations. The scenario
/// runs with that seed only.
Scenario with_script(const Scenario& scenario, const std::vector<Element>& plan,
                     std::uint64_t seed);

}  // namespace brokersim
