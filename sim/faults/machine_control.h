// MachineControl: how faults pause and slow machines, stall their disks and change their clocks.
#pragma once

#include "broker_core/base/time.h"
#include "sim/engine/strengths.h"

#include <cstdint>

namespace brokersim {

class HostClock;

/// The active faults that slow a host down, by resource.
struct Slowness {
    Strengths disk;    // factor on the duration of disk operations
    Strengths cpu;     // nanoseconds that each step takes
    Strengths timers;  // timer delays: the mean delay in nanoseconds
};

class MachineControl {
public:
    MachineControl() = default;
    MachineControl(const MachineControl&) = delete;
    MachineControl& operator=(const MachineControl&) = delete;
    virtual ~MachineControl() = default;

    /// Returns whether there was a process to pause. until: Time::never() if only the heal phase
    /// ends it.
    virtual bool pause(std::uint32_t host, broker::Time until, std::uint32_t element) = 0;
    /// Ends the pause or disk stall of this element; those of other elements continue.
    virtual void end_pause(std::uint32_t host, std::uint32_t element) = 0;
    virtual void end_stall(std::uint32_t host, std::uint32_t element) = 0;
    virtual void stall_disk(std::uint32_t host, broker::Time until, std::uint32_t element) = 0;
    [[nodiscard]] virtual HostClock& clock(std::uint32_t host) = 0;
    /// Call after each change of a clock, to reschedule the host's timers.
    virtual void clock_changed(std::uint32_t host) = 0;
    [[nodiscard]] virtual Slowness& slowness(std::uint32_t host) = 0;
};

}  // namespace brokersim
