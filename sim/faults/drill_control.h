// DrillControl: how a fault lets an operator act on a copy of the cluster (sim/drills/drill.h).
#pragma once

#include "faults/fault.h"

#include <cstdint>

namespace brokersim {

class DrillControl {
public:
    DrillControl() = default;
    DrillControl(const DrillControl&) = delete;
    DrillControl& operator=(const DrillControl&) = delete;
    virtual ~DrillControl() = default;

    /// Runs the drill at once. Returns whether a rule has judged it. action: not `any`.
    virtual bool drill(std::uint32_t host, DrillAction action, std::uint64_t seed) = 0;
};

}  // namespace brokersim
