// Queues and releases the events of paused or busy hosts, and marks those faults as effective.
#include "sim/world/machines.h"

#include "sim/faults/fault_engine.h"
#include "sim/world/cluster.h"

#include <algorithm>
#include <utility>

namespace brokersim {

void Machines::hold_during_pause(Host& host, const Work& work) {
    host.inbox.pauses.credit(setting_.now(),
                             [this](std::uint32_t element) { faults_.mark_effective(element); });
    host.inbox.deferred.push_back(work);
}

bool Machines::waits_for_cpu(Host& host, const Work& work) {
    Process const& process = host.process;
    Inbox& inbox = host.inbox;
    bool const meets_slow_step = setting_.now() < process.slow_step.ends;
    host.activity.close_events += meets_slow_step ? 1U : 0U;
    bool const waits = setting_.now() < process.busy_until || !inbox.backlog.empty();
    if (inbox.takes_backlog || !waits) {
        return false;
    }
    if (meets_slow_step) {
        faults_.mark_effective(process.slow_step.element);
    }
    inbox.backlog.push_back(work);
    schedule_backlog(host, process.busy_until);
    return true;
}

void Machines::schedule_backlog(Host& host, Time at) const {
    if (!host.process.backlog_at) {
        host.process.backlog_at = at;
        setting_.scheduler.push(at, Work{WorkKind::backlog, host.index(), 0, 0});
    }
}

void Machines::on_backlog(Host& host) {
    Inbox& inbox = host.inbox;
    std::optional<Time>& backlog_at = host.process.backlog_at;
    if (!backlog_at || setting_.now() < *backlog_at) {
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
    handler_.handle(work);
    inbox.takes_backlog = false;
    if (!inbox.backlog.empty()) {
        schedule_backlog(host, std::max(host.process.busy_until, setting_.now()));
    }
}

void Machines::on_resume(Host& host) {
    if (host.inbox.pauses.any() && setting_.now() >= host.inbox.pauses.until()) {
        resume(host);
    }
}

void Machines::resume(Host& host) {
    host.inbox.pauses.clear();
    std::deque<Work> waiting;
    if (!host.up()) {
        // The process is gone, so the events that waited for its CPU need not wait any longer.
        waiting.swap(host.inbox.backlog);
    }
    for (const Work& work : waiting) {
        handler_.handle(work);
    }
    std::vector<Work> works;
    works.swap(host.inbox.deferred);
    for (const Work& work : works) {
        handler_.handle(work);
    }
}

void Machines::release_stall(Host& host) {
    host.limits.stalls.clear();
    for (const HeldOperation& held : host.process.held_ops) {
        host.process.slowed_until =
            std::max(host.process.slowed_until, setting_.now() + held.takes);
        setting_.scheduler.push(setting_.now() + held.takes, Work{WorkKind::disk_done, host.index(),
                                                                  host.incarnation, held.slot});
    }
    host.process.held_ops.clear();
}

bool Machines::pause(std::uint32_t index, Time until, std::uint32_t element) {
    Host& host = cluster_[index];
    if (!host.up()) {
        return false;
    }
    host.inbox.pauses.add(element, until);
    // A pause without an end time lasts until the heal phase.
    if (until != Time::never()) {
        setting_.scheduler.push(until, Work{WorkKind::resume, index, 0, 0});
    }
    return true;
}

void Machines::end_pause(std::uint32_t index, std::uint32_t element) {
    Host& host = cluster_[index];
    if (host.inbox.pauses.remove(element) && !host.inbox.pauses.any()) {
        resume(host);
    }
}

void Machines::stall_disk(std::uint32_t index, Time until, std::uint32_t element) {
    cluster_[index].limits.stalls.add(element, until);
}

void Machines::end_stall(std::uint32_t index, std::uint32_t element) {
    Host& host = cluster_[index];
    if (host.limits.stalls.remove(element) && !host.limits.stalls.any()) {
        release_stall(host);
    }
}

HostClock& Machines::clock(std::uint32_t host) {
    return cluster_[host].clock;
}

void Machines::clock_changed(std::uint32_t index) {
    Host& host = cluster_[index];
    host.process.timers.clear();
    if (host.up()) {
        arm_timer(host, setting_.scheduler);
    }
}

Slowness& Machines::slowness(std::uint32_t host) {
    return cluster_[host].limits.slowness;
}

}  // namespace brokersim
