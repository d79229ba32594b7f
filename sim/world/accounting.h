// Cross-checks between the simulator's own counters and the clients' history. A mismatch is a bug
// in the harness, and invalidates any verdict about the run.
//
//   W2  successful produce responses delivered = sends recorded as successful + late responses
//       for batches that their producer had already given up.
//   W4  committed records in the offset range of the final read = records that were read.
#pragma once

#include "sim/world/client_set.h"

#include <string>

namespace brokersim {

/// Describes the first cross-check that fails; empty if all hold.
std::string imbalance(const Oracle& oracle, const ClientSet& clients);

}  // namespace brokersim
