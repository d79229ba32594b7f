// Queues and releases the events of paused or busy hosts, and marks those faults as effective.
#include "sim/kernel/machines.h"

#include <algorithm>
#include <utility>

namespace brokersim {

void Machines::add(Machine& host, DiskWatcher& watcher, const DiskSpec& disk) {
    host.schedule = std::make_unique<DiskSchedule>(context_, host);
    host.disk = std::make_unique<VirtualDisk>(context_.config.seed, host.number, *host.schedule,
                                              watcher, disk);
    machines_.push_back(&host);
}

bool Machines::receives(const Machine& host, const DatagramInFlight& datagram) const {
    if (host.up() && !datagram.evicted) {
        context_.network.datagrams().delivered(datagram);
        return true;
    }
    context_.trace.line([&] {
        return fmt::format("{}; lost: {}", text_of(datagram.from, datagram.bytes),
                           datagram.evicted ? "a fault or a full queue has dropped it"
                                            : fmt::format("n{} is down", host.number));
    });
    context_.network.datagrams().count_lost();
    return false;
}

bool Machines::crash_in_step(std::uint32_t index, CrashKind kind, CrashShape shape,
                             std::uint32_t element) {
    Machine& host = *machines_[index];
    if (!host.up() || host.running.planned_crash) {
        return false;
    }
    host.running.planned_crash = {kind, shape, element};
    return true;
}

void Machines::spare(std::uint32_t host, std::uint32_t element) {
    std::optional<PlannedCrash>& planned = machines_[host]->running.planned_crash;
    if (planned && planned->element == element) {
        planned.reset();
    }
}

void Machines::hold_during_pause(Machine& host, const Work& work) {
    host.inbox.pauses.credit(
        context_.now(), [this](std::uint32_t element) { context_.faults.mark_effective(element); });
    host.inbox.deferred.push_back(work);
}

bool Machines::is_timer_due(Machine& host, const Work& work) {
    ProcessTimers& timers = host.running.timers;
    if (!host.up() || host.incarnation != work.incarnation || context_.now() < timers.next().at ||
        defers(host, work)) {
        return false;
    }
    if (timers.next().is_late) {
        credit_late_timer(host, context_.now(), context_.faults);
    }
    if (host.limits.slowness.timers.any()) {
        timers.clear();  // the fault also delays timers that were set before it began
    } else {
        timers.expire(context_.now());
    }
    // The node may have postponed its deadline since this timer event was scheduled.
    if (!host.clock.has_reached(host.next_deadline(), context_.now())) {
        arm_timer(host, context_.scheduler);
        return false;
    }
    ++host.activity.timers;
    return true;
}

bool Machines::waits_for_cpu(Machine& host, const Work& work) {
    const Running& running = host.running;
    Inbox& inbox = host.inbox;
    bool const meets_slow_step = context_.now() < running.slow_step.ends;
    host.activity.close_events += meets_slow_step ? 1U : 0U;
    bool const waits = context_.now() < running.busy_until || !inbox.backlog.empty();
    if (inbox.takes_backlog || !waits) {
        return false;
    }
    if (meets_slow_step) {
        context_.faults.mark_effective(running.slow_step.element);
    }
    inbox.backlog.push_back(work);
    schedule_backlog(host, running.busy_until);
    return true;
}

void Machines::schedule_backlog(Machine& host, Time at) const {
    if (!host.running.backlog_at) {
        host.running.backlog_at = at;
        context_.scheduler.push(at, Work{WorkKind::backlog, host.index(), 0, 0});
    }
}

void Machines::on_backlog(std::uint32_t index) {
    Machine& host = *machines_[index];
    Inbox& inbox = host.inbox;
    std::optional<Time>& backlog_at = host.running.backlog_at;
    if (!backlog_at || context_.now() < *backlog_at) {
        return;  // stale event, scheduled for a former process
    }
    backlog_at.reset();
    if (inbox.pauses.any()) {
        // Keep the order of arrival: the events that waited for the CPU came before those that
        // arrived during the pause.
        inbox.deferred.insert(inbox.deferred.begin(), inbox.backlog.begin(), inbox.backlog.end());
        inbox.backlog.clear();
        return;
    }
    if (inbox.backlog.empty()) {
        return;
    }
    Work const work = inbox.backlog.front();
    inbox.backlog.pop_front();
    inbox.takes_backlog = true;
    deliver(work);
    inbox.takes_backlog = false;
    if (!inbox.backlog.empty()) {
        schedule_backlog(host, std::max(host.running.busy_until, context_.now()));
    }
}

void Machines::on_resume(std::uint32_t index) {
    Machine& host = *machines_[index];
    if (host.inbox.pauses.any() && context_.now() >= host.inbox.pauses.until()) {
        resume(host);
    }
}

void Machines::resume(Machine& host) {
    host.inbox.pauses.clear();
    std::deque<Work> waiting;
    if (!host.up()) {
        // The process is gone, so the events that waited for its CPU need not wait any longer.
        waiting.swap(host.inbox.backlog);
    }
    for (const Work& work : waiting) {
        deliver(work);
    }
    std::vector<Work> works;
    works.swap(host.inbox.deferred);
    for (const Work& work : works) {
        deliver(work);
    }
}

void Machines::release_stall(Machine& host) {
    host.limits.stalls.clear();
    for (const HeldOperation& held : host.running.held_ops) {
        host.running.slowed_until =
            std::max(host.running.slowed_until, context_.now() + held.takes);
        context_.scheduler.push(context_.now() + held.takes, Work{WorkKind::disk_done, host.index(),
                                                                  host.incarnation, held.slot});
    }
    host.running.held_ops.clear();
}

bool Machines::pause(std::uint32_t index, Time until, std::uint32_t element) {
    Machine& host = *machines_[index];
    if (!host.up()) {
        return false;
    }
    host.inbox.pauses.add(element, until);
    // A pause without an end time lasts until the heal phase.
    if (until != Time::never()) {
        context_.scheduler.push(until, Work{WorkKind::resume, index, 0, 0});
    }
    return true;
}

void Machines::end_pause(std::uint32_t index, std::uint32_t element) {
    Machine& host = *machines_[index];
    if (host.inbox.pauses.remove(element) && !host.inbox.pauses.any()) {
        resume(host);
    }
}

void Machines::stall_disk(std::uint32_t index, Time until, std::uint32_t element) {
    machines_[index]->limits.stalls.add(element, until);
}

void Machines::end_stall(std::uint32_t index, std::uint32_t element) {
    Machine& host = *machines_[index];
    if (host.limits.stalls.remove(element) && !host.limits.stalls.any()) {
        release_stall(host);
    }
}

HostClock& Machines::clock(std::uint32_t host) {
    return machines_[host]->clock;
}

void Machines::clock_changed(std::uint32_t index) {
    Machine& host = *machines_[index];
    host.running.timers.clear();
    if (host.up()) {
        arm_timer(host, context_.scheduler);
    }
}

Slowness& Machines::slowness(std::uint32_t host) {
    return machines_[host]->limits.slowness;
}

}  // namespace brokersim
