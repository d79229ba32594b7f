// Applies the steps of a variation to the random faults of a run.
//
// A variation stays within its scenario. It takes every value and every fault from the scenario's
// own distributions, keeps faults within the fault phase and the limits, and leaves scripted faults
// alone.
#pragma once

#include "scenarios/src/draw/draw_streams.h"

#include <cstdint>
#include <functional>
#include <vector>

namespace brokersim {

/// Returns the random faults that another seed draws for the cluster and workload of this run.
using FaultsOfSeed = std::function<std::vector<Element>(std::uint64_t seed)>;

/// Changes the plan of `run`, and adds its reseeds. Draws applies the steps of the kind `settings`.
void vary_plan(const Variation& variation, const FaultPhase& phase, const FaultsOfSeed& faults_of,
               RunConfig& run);

}  // namespace brokersim
