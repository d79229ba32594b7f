// Functions of a single host: its timer, the errors and damage of its disk, and which faults took
// effect.
#include "sim/world/host.h"

#include "sim/faults/fault_engine.h"

#include <algorithm>

namespace brokersim {

DiskTrouble trouble_of(const VirtualDisk& disk) {
    const DiskFaults& faults = disk.faults();
    return {faults.errors.reported(), faults.errors.refused(), faults.damage.bad_reads(),
            faults.damage.persistent_bad_reads(), faults.errors.failed_cleanups()};
}

bool Host::has_stored_logs(const broker::Topics& topics) const {
    return std::ranges::all_of(topics.partitions(), [this](const broker::PartitionInfo& info) {
        const broker::Replica* const own = serving(info.id);
        return own == nullptr || own->raft().stable() >= own->raft().log().last_index();
    });
}

bool Host::met_trouble(const broker::WalTuning& tuning) const {
    DiskTrouble const now = trouble_of(*disk);
    const DiskTrouble& before = process.trouble_before;
    bool const rejects_syncs = !tuning.preallocate || disk->files().spec().traits.copy_on_write;
    bool const no_space = rejects_syncs && tuning.durability != broker::Durability::fsync &&
                          now.refusals > before.refusals;
    return now.errors > before.errors || no_space || now.damage > before.damage;
}

bool Host::met_permanent_damage() const {
    return disk->faults().damage.persistent_bad_reads() > process.trouble_before.permanent_damage;
}

Scene Host::scene() const {
    return {number, up() ? node() : nullptr, disk.get(),
            process.recovered ? Mechanisms{} : last_false_claims};
}

Time Host::delayed_until() const {
    const ProcessTimers::Timer& timer = process.timers.next();
    return std::max(
        {process.slowed_until, process.slow_step.ends, timer.is_late ? timer.at : Time{}});
}

bool Host::is_delayed(Time now) const {
    return limits.slowness.cpu.any() || limits.slowness.timers.any() || now < delayed_until() ||
           inbox.pauses.any() || clock.changed();
}

bool Host::runs_freely(Time now) const {
    return up() && node()->serving() && !process.stopping && !limits.memory.any() &&
           !is_delayed(now);
}

bool Host::is_idle(Time now) const {
    return runs_freely(now) && process.event == nullptr && inbox.backlog.empty() &&
           disk->operations().none_in_flight();
}

void credit_stalls(const Host& host, Time now, FaultEngine& faults) {
    host.limits.stalls.credit(now, [&](std::uint32_t element) { faults.mark_effective(element); });
}

[[gnu::noinline]] void schedule_timer(Host& host, Time deadline, Scheduler& scheduler) {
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
    host.process.timers.add(timer);
    scheduler.push(timer.at, Work{WorkKind::node_timer, host.index(), host.incarnation, 0});
}

void credit_late_timer(const Host& host, Time now, FaultEngine& faults) {
    if (host.clock.has_reached(host.process.server->next_deadline(), now)) {
        faults.mark_effective(host.process.timers.next().late_by);
    }
}

void credit_disk(Host& host, FaultEngine& faults) {
    for (std::vector<std::uint32_t> const& effective :
         {host.disk->faults().errors.take_effective(), host.disk->faults().damage.take_effective(),
          host.disk->faults().lies.take_effective()}) {
        for (std::uint32_t const element : effective) {
            faults.mark_effective(element);
        }
    }
}

}  // namespace brokersim
