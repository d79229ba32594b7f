// Machines: the hosts of a simulated run, whatever their processes are. It decides which events a
// host handles now and which wait, because its process is paused, its CPU is busy or its disk is
// stalled. A subclass runs the processes.
#pragma once

#include "sim/engine/state_tree.h"
#include "sim/kernel/machine.h"

#include <fmt/core.h>

#include <algorithm>
#include <cstdint>
#include <vector>

namespace brokersim {

class Machines : public ClusterView, public ProcessControl, public MachineControl {
public:
    /// Handles an event of a host or a client.
    void handle(const Work& work) {
        if (work.kind == WorkKind::resume) {
            on_resume(work.target);
        } else if (work.kind == WorkKind::backlog) {
            on_backlog(work.target);
        } else {
            deliver(work);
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
        if (meets_stall(host, context_.now(), context_.faults)) {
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
                             context_.now() >= host.running.busy_until;
        return !is_free && waits_for_cpu(host, work);
    }
    /// Ends all pauses, and handles the deferred events at once, in order of arrival. Each event's
    /// handler checks whether the process still exists.
    void resume(Machine& host);
    void release_stall(Machine& host);

    // For observers (machine_state.cpp).
    [[nodiscard]] const RunContext& run() const { return context_; }
    [[nodiscard]] const Machine& machine(std::uint32_t host) const { return *machines_[host]; }
    /// What may have changed on a host since its state was written.
    enum class Extent : std::uint8_t { no_step, one_step, all };
    /// Writes the group "nN": the machine, what its process believes, and what its disk holds.
    void write_state(StateTree& out, std::uint32_t host, Extent extent) const;
    /// Writes the group "in_flight": messages, open requests and disk operations.
    void write_in_flight(StateTree& out) const;
    [[nodiscard]] virtual std::string client_name(std::uint32_t client) const = 0;

    // MachineControl
    bool pause(std::uint32_t host, Time until, std::uint32_t element) override;
    void end_pause(std::uint32_t host, std::uint32_t element) override;
    void end_stall(std::uint32_t host, std::uint32_t element) override;
    void stall_disk(std::uint32_t host, Time until, std::uint32_t element) override;
    [[nodiscard]] HostClock& clock(std::uint32_t host) override;
    void clock_changed(std::uint32_t host) override;
    [[nodiscard]] Slowness& slowness(std::uint32_t host) override;

    // ProcessControl
    bool crash_in_step(std::uint32_t host, CrashKind kind, CrashShape shape,
                       std::uint32_t element) final;
    void spare(std::uint32_t host, std::uint32_t element) final;

    // ClusterView
    [[nodiscard]] std::uint32_t brokers() const final { return context_.config.brokers; }
    [[nodiscard]] bool is_up(std::uint32_t host) const final {
        return is_running(host) && !machines_[host]->running.stopping;
    }
    [[nodiscard]] bool is_running(std::uint32_t host) const final { return machines_[host]->up(); }
    [[nodiscard]] bool is_failed(std::uint32_t host) const final {
        return machines_[host]->broken();
    }
    [[nodiscard]] std::uint32_t incarnation(std::uint32_t host) const final {
        return machines_[host]->incarnation;
    }
    [[nodiscard]] const Activity& activity(std::uint32_t host) const final {
        return machines_[host]->activity;
    }
    [[nodiscard]] std::uint64_t disk_activity(std::uint32_t host) const final {
        return machines_[host]->disk->operations().submitted();
    }
    [[nodiscard]] std::uint64_t disk_completions(std::uint32_t host) const final {
        return machines_[host]->disk->operations().completed();
    }

protected:
    explicit Machines(const RunContext& run) : context_{run} {}

    /// Gives the next host its disk. The host must stay where it is.
    void add(Machine& host, DiskWatcher& watcher, const DiskSpec& disk);
    /// Handles an event of a process, a disk, a connection or a client. It may have waited.
    virtual void deliver(const Work& work) = 0;
    /// Write to the open group of the host, and to that of its disk.
    virtual void write_process(StateTree& out, std::uint32_t host, Extent extent) const = 0;
    virtual void write_disk(StateTree& /*out*/, std::uint32_t /*host*/) const {}
    /// What a datagram of this host says, and from whom it is.
    [[nodiscard]] virtual std::string text_of(std::uint32_t from, ByteSpan datagram) const = 0;
    /// Counts the datagram as delivered or as lost, and returns whether it reaches the process.
    [[nodiscard]] bool receives(const Machine& host, const DatagramInFlight& datagram) const;
    /// The part of ClusterView::in_flight() that the machine shows, without the process.
    [[nodiscard]] static std::uint32_t work_of(const Machine& host) {
        constexpr std::uint32_t writes =
            bit_of(ArmOn::io_submit) | bit_of(ArmOn::io_done) | bit_of(ArmOn::write);
        return (host.disk->operations().write_in_flight() ? writes : 0) |
               (host.disk->operations().sync_in_flight() ? bit_of(ArmOn::sync) : 0) |
               (host.running.stopping ? bit_of(ArmOn::shutdown) : 0);
    }

private:
    /// Handles the next event of the backlog, now that the host's CPU is free.
    void on_backlog(std::uint32_t host);
    /// Resumes the host if its last pause has expired.
    void on_resume(std::uint32_t host);
    void hold_during_pause(Machine& host, const Work& work);
    /// Adds the event to the backlog if the host's CPU is busy. Returns whether it did.
    bool waits_for_cpu(Machine& host, const Work& work);
    void schedule_backlog(Machine& host, Time at) const;

    RunContext context_;
    std::vector<Machine*> machines_;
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
