// Machines: which events a host handles now and which wait, because its process is paused, its CPU
// is busy or its disk is stalled.
#pragma once

#include "sim/faults/machine_control.h"
#include "sim/world/host.h"
#include "sim/world/setting.h"

#include <cstdint>

namespace brokersim {

class Cluster;
class FaultEngine;

class Machines final : public MachineControl {
public:
    /// handler: receives deferred events when their host can handle them.
    Machines(const Setting& setting, Cluster& cluster, FaultEngine& faults, EventHandler& handler)
        : setting_{setting}, cluster_{cluster}, faults_{faults}, handler_{handler} {}

    /// Queues the event if the host cannot handle it now. Returns whether it was queued.
    [[gnu::always_inline]] bool defers(Host& host, const Work& work) {
        if (host.inbox.pauses.any()) {
            hold_during_pause(host, work);
            return true;
        }
        bool const is_free = !host.limits.slowness.cpu.any() && host.inbox.backlog.empty() &&
                             setting_.now() >= host.process.busy_until;
        return !is_free && waits_for_cpu(host, work);
    }
    /// Handles the next event of the backlog, now that the host's CPU is free.
    void on_backlog(Host& host);
    /// Resumes the host if its last pause has expired.
    void on_resume(Host& host);
    /// Ends all pauses, and handles the deferred events at once, in order of arrival. Each event's
    /// handler checks whether the process still exists.
    void resume(Host& host);
    void release_stall(Host& host);

    // MachineControl
    bool pause(std::uint32_t host, Time until, std::uint32_t element) override;
    void end_pause(std::uint32_t host, std::uint32_t element) override;
    void end_stall(std::uint32_t host, std::uint32_t element) override;
    void stall_disk(std::uint32_t host, Time until, std::uint32_t element) override;
    [[nodiscard]] HostClock& clock(std::uint32_t host) override;
    void clock_changed(std::uint32_t host) override;
    [[nodiscard]] Slowness& slowness(std::uint32_t host) override;

private:
    void hold_during_pause(Host& host, const Work& work);
    /// Adds the event to the backlog if the host's CPU is busy. Returns whether it did.
    bool waits_for_cpu(Host& host, const Work& work);
    void schedule_backlog(Host& host, Time at) const;

    Setting setting_;
    Cluster& cluster_;
    FaultEngine& faults_;
    EventHandler& handler_;
};

}  // namespace brokersim
