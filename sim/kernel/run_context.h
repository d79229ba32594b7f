// RunContext: the settings, time, network, faults and trace that all parts of a run share.
#pragma once

#include "faults/engine/fault_engine.h"
#include "scenarios/src/format/run_config.h"
#include "sim/devices/virtual_network.h"
#include "sim/engine/scheduler.h"
#include "sim/trace.h"

#include <cstdint>

namespace brokersim {

enum class Phase : std::uint8_t { warm_up, run, settle, drain, done };

/// The owner of the run owns the objects that it refers to.
struct RunContext {
    const RunConfig& config;
    const Phase& phase;
    Trace& trace;
    Scheduler& scheduler;
    VirtualNetwork& network;
    FaultEngine& faults;

    [[nodiscard]] Time now() const { return scheduler.now(); }
    [[nodiscard]] std::int64_t now_ns() const { return scheduler.now().nanoseconds(); }
};

}  // namespace brokersim
