// ProcessControl: how faults start, stop, crash and constrain broker processes.
#pragma once

#include "faults/fault.h"

#include <cstdint>

namespace brokersim {

class ProcessControl {
public:
    ProcessControl() = default;
    ProcessControl(const ProcessControl&) = delete;
    ProcessControl& operator=(const ProcessControl&) = delete;
    virtual ~ProcessControl() = default;

    // start(), stop() and crash() return whether the host was in a state that allowed the call.
    virtual bool start(std::uint32_t host) = 0;
    /// Begins a graceful stop (SIGTERM).
    virtual bool stop(std::uint32_t host) = 0;
    virtual bool crash(std::uint32_t host, CrashKind kind,
                       CrashShape shape = CrashShape::drawn) = 0;
    /// Chooses the executable of the host's later processes.
    virtual void install(std::uint32_t /*host*/, BrokerVersion /*version*/) {}
    /// Crashes the host inside its next step that sends a message or uses the disk: the last
    /// effects of that step never happen. The fault `element` then counts as effective.
    virtual bool crash_in_step(std::uint32_t host, CrashKind kind, CrashShape shape,
                               std::uint32_t element) = 0;
    /// Cancels crash_in_step() if it has not happened yet.
    virtual void spare(std::uint32_t host, std::uint32_t element) = 0;

    // The faults that need the following ones are refused for a system that lacks them.
    /// Limits the bytes of produce requests that the host's processes may hold in memory, until the
    /// fault `element` lifts its limit.
    virtual void limit_memory(std::uint32_t /*host*/, std::uint64_t /*bytes*/,
                              std::uint32_t /*element*/) {}
    virtual void lift_memory(std::uint32_t /*host*/, std::uint32_t /*element*/) {}
    /// Keeps the host's processes from binding their address until free_address(). Unless the
    /// conflict is `declared`, the first start that fails for this reason ends the run.
    virtual void take_address(std::uint32_t /*host*/, std::uint32_t /*element*/,
                              bool /*declared*/) {}
    virtual void free_address(std::uint32_t /*host*/, std::uint32_t /*element*/) {}
};

}  // namespace brokersim
