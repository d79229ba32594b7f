// Functions of a single machine: its timer, and which faults took effect.
#include "sim/kernel/machine.h"

#include <algorithm>

namespace brokersim {

Time Machine::delayed_until() const {
    const ProcessTimers::Timer& timer = running.timers.next();
    return std::max(
        {running.slowed_until, running.slow_step.ends, timer.is_late ? timer.at : Time{}});
}

bool Machine::is_delayed(Time now) const {
    return limits.slowness.cpu.any() || limits.slowness.timers.any() || now < delayed_until() ||
           inbox.pauses.any() || clock.changed();
}

std::optional<SurvivalShape> survival_of(CrashShape shape) {
    if (shape == CrashShape::drawn) {
        return std::nullopt;
    }
    // CrashShape lists the values of SurvivalShape in the same order, after `drawn`.
    return static_cast<SurvivalShape>(static_cast<int>(shape) - 1);
}

void credit_stalls(const Machine& host, Time now, FaultEngine& faults) {
    host.limits.stalls.credit(now, [&](std::uint32_t element) { faults.mark_effective(element); });
}

[[gnu::noinline]] void schedule_timer(Machine& host, Time deadline, Scheduler& scheduler) {
    Time const due = host.clock.when(deadline);
    if (due == Time::never()) {
        return;  // its clock is stopped; clock_changed() sets the timer later
    }
    ProcessTimers::Timer timer{deadline, std::max(due, scheduler.now())};
    if (std::optional<Strengths::Strength> const late = host.limits.slowness.timers.strongest()) {
        std::int64_t const by = host.draws.late_timers.exponential(late->value, late->value * 10);
        timer.at = timer.at + Duration{by};
        timer.is_late = by > 0;
        timer.late_by = late->element;
    }
    host.running.timers.add(timer);
    scheduler.push(timer.at, Work{WorkKind::node_timer, host.index(), host.incarnation, 0});
}

void credit_late_timer(const Machine& host, Time now, FaultEngine& faults) {
    if (host.clock.has_reached(host.next_deadline(), now)) {
        faults.mark_effective(host.running.timers.next().late_by);
    }
}

void credit_disk(Machine& host, FaultEngine& faults) {
    for (std::vector<std::uint32_t> const& effective :
         {host.disk->faults().errors.take_effective(), host.disk->faults().damage.take_effective(),
          host.disk->faults().lies.take_effective()}) {
        for (std::uint32_t const element : effective) {
            faults.mark_effective(element);
        }
    }
}

}  // namespace brokersim
