// Machine: a clock, a disk, and what faults do to them and to the process that runs there.
#pragma once

#include "broker_core/base/random.h"
#include "faults/engine/reach.h"
#include "scenarios/src/format/run_config.h"
#include "sim/devices/virtual_disk.h"
#include "sim/engine/holds.h"
#include "sim/engine/host_clock.h"
#include "sim/engine/process_timers.h"
#include "sim/engine/scheduler.h"
#include "sim/kernel/disk_schedule.h"

#include <deque>
#include <memory>
#include <optional>
#include <vector>

namespace brokersim {

enum class HostState : std::uint8_t {
    down,
    up,
    failed,   // its process failed because of a bug, and stays down
    refuses,  // its process found permanent damage and refuses to start until the disk is repaired
};

/// A crash that happens inside the next step that sends a message or submits a disk operation.
struct PlannedCrash {
    CrashKind kind = CrashKind::process;
    CrashShape shape = CrashShape::drawn;
    std::uint32_t element = 0;
};

/// A step that takes virtual time because of a slow_cpu fault. It may outlast that fault.
struct SlowStep {
    Time ends;
    std::uint32_t element = 0;
};

/// How the kernel schedules the present process. Each start makes it anew.
struct Running {
    bool stopping = false;  // a graceful stop is under way
    ProcessTimers timers;
    Time busy_until;     // the end of its boot or of its last step
    SlowStep slow_step;  // the last step that a slow_cpu fault prolonged
    Time slowed_until;   // the end of the last boot or disk operation that a fault delayed
    std::optional<Time> backlog_at;       // when its backlog event is due; earlier ones are stale
    std::vector<HeldOperation> held_ops;  // held until the last stall of the disk ends
    std::optional<PlannedCrash> planned_crash;
};

/// Events that have reached a host and wait to be handled, in order of arrival.
struct Inbox {
    Holds pauses;
    std::vector<Work> deferred;  // the events that arrived during a pause
    std::deque<Work> backlog;    // while the CPU is busy
    bool takes_backlog = false;  // the event being handled comes from the backlog
};

/// Random streams of one host: events on one machine change no draw of another.
struct HostDraws {
    broker::Random disk_times;   // duration of each operation
    broker::Random boot_times;   // duration of reads during a boot
    broker::Random late_timers;  // how late a timer fires
    broker::Random cut_steps;    // how much of a step happens before a crash inside it
};

/// The restrictions that faults currently impose on a host.
struct HostLimits {
    Holds stalls;  // no disk operation completes until these end
    Slowness slowness;
    /// Memory limits for requests, in negated bytes, so that strongest() is the strictest.
    Strengths memory;
    /// A fault that occupies the host's address, so that no process can bind it.
    struct AddressTaken {
        std::uint32_t element = 0;
        bool declared = true;
    };
    std::vector<AddressTaken> address_taken;
};

struct HostSpec {
    std::uint32_t number;  // 1-based
    NodeClock clock;
    std::uint64_t seed;
};

struct Machine {
    explicit Machine(const HostSpec& spec)
        : number{spec.number},
          clock{spec.clock},
          draws{{spec.seed, "disk.latency", number},
                {spec.seed, "disk.boot", number},
                {spec.seed, "timers.late", number},
                {spec.seed, "crash.step", number}} {}
    Machine(Machine&&) = default;  // NOLINT(performance-noexcept-move-constructor): a deque
    virtual ~Machine() = default;

    std::uint32_t number;  // 1-based
    HostClock clock;
    HostDraws draws;

    std::unique_ptr<DiskSchedule> schedule;
    std::unique_ptr<VirtualDisk> disk;

    HostState state = HostState::down;
    std::uint32_t incarnation = 0;  // of the current or last process
    Running running;
    Inbox inbox;
    HostLimits limits;
    Activity activity;

    /// When its process wants its next step, on the monotonic clock. Requires up().
    [[nodiscard]] virtual Time next_deadline() const = 0;
    /// The partition that a disk operation is for, followed by a blank; empty: none is known.
    [[nodiscard]] virtual std::string owner_of(OpId /*operation*/) const { return ""; }
    [[nodiscard]] bool up() const { return state == HostState::up; }
    /// When the last step, timer, boot or disk operation that a fault has delayed is over. That may
    /// be long after the end of the fault.
    [[nodiscard]] Time delayed_until() const;
    /// Whether a fault slows or pauses the host or alters its clock, or delayed work is still
    /// pending.
    [[nodiscard]] bool is_delayed(Time now) const;
    /// Whether it is down and cannot simply be restarted.
    [[nodiscard]] bool broken() const {
        return state == HostState::failed || state == HostState::refuses;
    }
    [[nodiscard]] std::uint32_t index() const { return number - 1; }
};

/// Empty for CrashShape::drawn.
std::optional<SurvivalShape> survival_of(CrashShape shape);

/// Marks the faults that currently stall the host's disk as effective.
void credit_stalls(const Machine& host, Time now, FaultEngine& faults);
/// Counts one disk operation, and marks the faults that stall it as effective. Returns whether the
/// operation must wait.
inline bool meets_stall(Machine& host, Time now, FaultEngine& faults) {
    ++host.activity.disk_met;
    bool const is_held = host.limits.stalls.at(now);
    if (is_held) {
        credit_stalls(host, now, faults);
    }
    return is_held;
}
/// Schedules a timer event. Requires a deadline earlier than that of the host's next timer.
void schedule_timer(Machine& host, Time deadline, Scheduler& scheduler);
/// Schedules the timer event for the node's next deadline, unless an earlier one is on its way.
template <class Derived>
void arm_timer(Derived& host, Scheduler& scheduler) {
    Time const deadline = host.next_deadline();
    if (deadline < host.running.timers.next().deadline) {
        schedule_timer(host, deadline, scheduler);
    }
}
/// Marks the fault that delayed the next timer as effective if the node's deadline has passed; the
/// timer itself may come only after the run. Requires that the timer is late.
void credit_late_timer(const Machine& host, Time now, FaultEngine& faults);
/// Marks the disk faults that took effect since the last call.
void credit_disk(Machine& host, FaultEngine& faults);

}  // namespace brokersim
