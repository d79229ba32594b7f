// The limits keep_quorum and max_down: whether a fault may take its hosts down now.
#pragma once

#include "scenarios/src/format/scenario.h"
#include "sim/faults/downtimes.h"
#include "sim/faults/reach.h"

#include <cstdint>
#include <span>
#include <string>

namespace brokersim {

/// Describes the limit that forbids taking `hosts` down; empty if none does. Hosts that another
/// fault may still stop (Downtimes::doomed()) count as down.
[[nodiscard]] std::string exceeded_limit(const FaultLimits& limits, const FaultReach& reach,
                                         const Downtimes& downtimes, FaultKind kind,
                                         std::span<const std::uint32_t> hosts);

}  // namespace brokersim
