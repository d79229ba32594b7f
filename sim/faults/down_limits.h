// The limits keep_quorum and max_down: whether a fault may take its hosts down now.
#pragma once

#include "scenarios/src/format/scenario.h"
#include "sim/faults/downtimes.h"
#include "sim/faults/reach.h"

#include <cstdint>
#include <span>
#include <string>

namespace brokersim {

/// The limit that forbids it, in words; empty if none does. Doomed hosts count as down.
[[nodiscard]] std::string exceeded_limit(const FaultLimits& limits, const FaultReach& reach,
                                         const Downtimes& downtimes, FaultKind kind,
                                         std::span<const std::uint32_t> hosts);

}  // namespace brokersim
