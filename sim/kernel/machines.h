// Machines: which events a host handles now and which wait, because its process is paused, its CPU
// is busy or its disk is stalled.
#pragma once

#include "faults/engine/fault_engine.h"
#include "faults/engine/reach.h"
#include "sim/kernel/machine.h"

#include <fmt/core.h>

#include <algorithm>
#include <cstdint>
#include <vector>

namespace brokersim {

class Machines final : public MachineControl {
public:
    /// handler: receives deferred events when their host can handle them.
    /// The elements of `machines` must stay where they are.
    template <class Range>
    Machines(const RunContext& run, Range&& machines, FaultEngine& faults, EventHandler& handler)
        : run_{run}, faults_{faults}, handler_{handler} {
        for (Machine& machine : machines) {
            machines_.push_back(&machine);
        }
    }

    /// Counts a datagram or disk completion on arrival, so that one that a pause defers counts only
    /// once.
    void count(const Work& work) {
        if (work.kind == WorkKind::datagram || work.kind == WorkKind::disk_done) {
            Machine& host = *machines_[work.target];
            bool const current =
                work.kind == WorkKind::datagram || work.incarnation == host.incarnation;
            host.activity.events += host.up() && current ? 1U : 0U;
        }
    }
    /// Whether this timer event is to become a step of the process now.
    [[nodiscard]] bool is_timer_due(Machine& host, const Work& work);
    /// Whether this disk operation completes now.
    [[nodiscard]] bool completes(Machine& host, const Work& work) {
        // After a crash, that crash has decided the outcome.
        if (host.incarnation != work.incarnation || !host.up() || defers(host, work)) {
            return false;
        }
        // A disk stall also holds back operations that were submitted before it began.
        if (meets_stall(host, run_.now(), faults_)) {
            host.running.held_ops.push_back(HeldOperation{work.payload, Duration{}});
            return false;
        }
        return true;
    }

    /// Queues the event if the host cannot handle it now. Returns whether it was queued.
    [[gnu::always_inline]] bool defers(Machine& host, const Work& work) {
        if (host.inbox.pauses.any()) {
            hold_during_pause(host, work);
            return true;
        }
        bool const is_free = !host.limits.slowness.cpu.any() && host.inbox.backlog.empty() &&
                             run_.now() >= host.running.busy_until;
        return !is_free && waits_for_cpu(host, work);
    }
    /// Handles the next event of the backlog, now that the host's CPU is free.
    void on_backlog(std::uint32_t host);
    /// Resumes the host if its last pause has expired.
    void on_resume(std::uint32_t host);
    /// Ends all pauses, and handles the deferred events at once, in order of arrival. Each event's
    /// handler checks whether the process still exists.
    void resume(Machine& host);
    void release_stall(Machine& host);

    // MachineControl
    bool pause(std::uint32_t host, Time until, std::uint32_t element) override;
    void end_pause(std::uint32_t host, std::uint32_t element) override;
    void end_stall(std::uint32_t host, std::uint32_t element) override;
    void stall_disk(std::uint32_t host, Time until, std::uint32_t element) override;
    [[nodiscard]] HostClock& clock(std::uint32_t host) override;
    void clock_changed(std::uint32_t host) override;
    [[nodiscard]] Slowness& slowness(std::uint32_t host) override;

private:
    void hold_during_pause(Machine& host, const Work& work);
    /// Adds the event to the backlog if the host's CPU is busy. Returns whether it did.
    bool waits_for_cpu(Machine& host, const Work& work);
    void schedule_backlog(Machine& host, Time at) const;

    RunContext run_;
    std::vector<Machine*> machines_;
    FaultEngine& faults_;
    EventHandler& handler_;
};

/// Call before each step of a process: counts it, and applies the faults of its clock and CPU.
inline void begin_step(Machine& host, Time now, FaultEngine& faults) {
    ++host.activity.steps;
    if (host.clock.changed()) [[unlikely]] {
        host.clock.credit([&](std::uint32_t element) { faults.mark_effective(element); });
    }
    if (std::optional<Strengths::Strength> const slow = host.limits.slowness.cpu.strongest()) {
        host.running.busy_until = now + Duration{slow->value};
        host.running.slow_step = {now + Duration{slow->value}, slow->element};
    }
    if (host.running.timers.next().is_late) [[unlikely]] {
        credit_late_timer(host, now, faults);
    }
}

/// For a crash inside a step: keeps a random prefix of its disk operations and `messages`, in the
/// order in which the process asked for them. submitted: the host's operations before the step.
/// Message::disk_ops: those before that message.
template <class Message>
void cut_step(Machine& host, std::vector<Message>& messages, std::uint64_t submitted,
              Trace& trace) {
    std::uint64_t const on_disk = host.disk->operations().submitted() - submitted;
    std::uint64_t const total = on_disk + messages.size();
    std::uint64_t const kept = host.draws.cut_steps.below(total);
    std::size_t sent = 0;
    while (sent < messages.size() && messages[sent].disk_ops - submitted + sent < kept) {
        ++sent;
    }
    trace.line([&] {
        return fmt::format("n{}/{} crashes inside a step: {} of {} effects happen", host.number,
                           host.incarnation, kept, total);
    });
    messages.resize(sent);
    host.disk->retract(on_disk - std::min(kept - sent, on_disk));
}

}  // namespace brokersim
