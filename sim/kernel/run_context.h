// RunContext: the settings, time, network and trace that all parts of a run share.
#pragma once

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

    [[nodiscard]] Time now() const { return scheduler.now(); }
    [[nodiscard]] std::int64_t now_ns() const { return scheduler.now().nanoseconds(); }
};

/// Handles the events that a paused or busy host had deferred.
class EventHandler {
public:
    EventHandler() = default;
    EventHandler(const EventHandler&) = delete;
    EventHandler& operator=(const EventHandler&) = delete;
    virtual ~EventHandler() = default;
    virtual void handle(const Work& work) = 0;
};

}  // namespace brokersim
