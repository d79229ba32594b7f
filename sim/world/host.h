// Host: one machine of the cluster, with its disk and clock, and the broker process that runs on
// it.
#pragma once

#include "broker_core/base/random.h"
#include "broker_core/broker/node.h"
#include "scenarios/src/draw/run_config.h"
#include "sim/devices/virtual_disk.h"
#include "sim/engine/holds.h"
#include "sim/engine/host_clock.h"
#include "sim/engine/process_timers.h"
#include "sim/engine/scheduler.h"
#include "sim/faults/cluster_view.h"
#include "sim/faults/machine_control.h"
#include "sim/oracle/post_mortem/scene.h"
#include "sim/world/outcome.h"

#include <deque>
#include <memory>
#include <optional>
#include <vector>

namespace brokersim {

/// Something that a step sent. It leaves once the invariants have seen what the step changed.
struct Effect {
    enum class Kind : std::uint8_t {
        datagram,
        response,
        close,
        read,
        read_not
    } kind = Kind::datagram;
    std::uint32_t to = 0;  // broker (0-based) or connection
    Bytes bytes;
    std::uint64_t disk_ops = 0;  // submitted by the host before it
};

class EffectBuffer final : public broker::Network {
public:
    void send(broker::BrokerId to, Bytes datagram) override {
        add(Effect::Kind::datagram, to.value() - 1, std::move(datagram));
    }
    void respond(broker::ConnectionId connection, Bytes frame) override {
        add(Effect::Kind::response, id_of(connection), std::move(frame));
    }
    void close(broker::ConnectionId connection) override {
        add(Effect::Kind::close, id_of(connection), {});
    }
    void read(broker::ConnectionId connection, Reading reading) override {
        add(reading == Reading::yes ? Effect::Kind::read : Effect::Kind::read_not,
            id_of(connection), {});
    }

    std::vector<Effect> effects;
    const VirtualDisk* disk = nullptr;  // of the same host: the order among effects of a step

private:
    static std::uint32_t id_of(broker::ConnectionId connection) {
        return static_cast<std::uint32_t>(connection.value() - 1);
    }
    void add(Effect::Kind kind, std::uint32_t to, Bytes bytes) {
        effects.push_back(Effect{kind, to, std::move(bytes), disk->operations().submitted()});
    }
};

enum class HostState : std::uint8_t {
    down,
    up,
    failed,   // its broker failed through a bug of its own: it stays down
    refuses,  // its broker found permanent damage and refuses to start until the disk is repaired
};

/// A crash that waits for the next step with effects.
struct PlannedCrash {
    CrashKind kind = CrashKind::process;
    CrashShape shape = CrashShape::drawn;
    std::uint32_t element = 0;
};

/// Counters of what a disk did to the processes that used it.
struct DiskTrouble {
    std::uint64_t errors = 0;    // reported
    std::uint64_t refusals = 0;  // for lack of space
    std::uint64_t damage = 0;    // wrong readings
    std::uint64_t permanent_damage = 0;
    std::uint64_t failed_cleanups = 0;
};
DiskTrouble trouble_of(const VirtualDisk& disk);

/// A disk operation during a stall.
struct HeldOperation {
    std::uint32_t slot;
    Duration takes;  // from the end of the stall on
};

/// A step that takes time because of a slow_cpu. It may outlast that fault.
struct SlowStep {
    Time ends;
    std::uint32_t element = 0;
};

/// One process of a broker, from its start to its end. Each start makes it anew, so that no state
/// of the former process has to be reset.
struct Process {
    std::unique_ptr<broker::Node> node;
    const broker::Event* event = nullptr;  // of the step that is under way
    bool stopping = false;                 // a graceful stop is under way
    bool replied = false;                  // it has answered a client
    bool recovered = false;                // it has served everything that it recovered
    std::uint32_t files_at_recovery = 0;   // that its disk had created by then
    std::uint64_t damage_at_recovery = 0;  // wrong reads of its disk by then
    ProcessTimers timers;
    Time busy_until;                 // its boot or its last step takes so long
    SlowStep slow_step;              // the last one
    Time slowed_until;               // a fault has delayed its boot or a disk operation so long
    std::optional<Time> backlog_at;  // its next backlog event; others are of former processes
    std::vector<HeldOperation> held_ops;  // until the last stall of the disk ends
    std::uint64_t memory_waits = 0;       // requests that waited for a memory limit
    std::optional<PlannedCrash> planned_crash;
    DiskTrouble trouble_before;  // when it started
};

/// Events that reached a host and wait, in order.
struct Inbox {
    Holds pauses;
    std::vector<Work> deferred;  // during a pause
    std::deque<Work> backlog;    // while the CPU is busy
    bool takes_backlog = false;  // the event being handled comes from the backlog
};

/// Random streams of one host: events on one machine change no draw of another.
struct HostDraws {
    broker::Random disk_times;   // duration of each operation
    broker::Random boot_times;   // duration of reads during a boot
    broker::Random late_timers;  // delay of deadlines
    broker::Random cut_steps;    // how much of a step happens before a crash inside it
};

/// What faults deny to a host.
struct HostLimits {
    Holds stalls;  // disk operations complete no earlier
    Slowness slowness;
    /// Bytes that produce requests may take, negated, so that the strictest limit is the strongest.
    Strengths memory;
    /// Faults that hold the address that a process of this host needs.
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

struct Host {
    explicit Host(const HostSpec& spec)
        : number{spec.number},
          clock{spec.clock},
          draws{{spec.seed, "disk.latency", number},
                {spec.seed, "disk.boot", number},
                {spec.seed, "timers.late", number},
                {spec.seed, "crash.step", number}} {}

    std::uint32_t number;  // 1-based
    HostClock clock;
    HostDraws draws;

    std::unique_ptr<DiskTimer> timer;
    std::unique_ptr<VirtualDisk> disk;
    broker::DiskUuid disk_uuid;
    std::uint32_t disks = 1;  // identities so far

    EffectBuffer network;
    HostState state = HostState::down;
    std::uint32_t incarnation = 0;  // of the current or last process
    Process process;
    bool started_once = false;
    bool stopped_cleanly = false;  // the last process ended by a graceful stop in time
    bool left_behind = false;      // the heal phase leaves it as the faults left it

    Inheritance inherited;

    Inbox inbox;
    HostLimits limits;

    Activity activity;
    std::vector<NodeLife> ended;         // processes that are gone
    broker::NodeMetrics ended_counters;  // of the same

    [[nodiscard]] bool up() const { return state == HostState::up; }
    /// When the last step, timer, boot or disk operation that a fault has delayed is over. That may
    /// be long after the end of the fault.
    [[nodiscard]] Time delayed_until() const;
    /// A fault slows or stops its machine or clocks, or a delay is left.
    [[nodiscard]] bool is_delayed(Time now) const;
    /// Up and serving, not delayed, and without a memory limit. Says nothing else about its disk.
    [[nodiscard]] bool runs_freely(Time now) const;
    /// It runs freely, has handled all events, and waits for no disk operation.
    [[nodiscard]] bool is_idle(Time now) const;
    /// Down, and it will not start by itself.
    [[nodiscard]] bool broken() const {
        return state == HostState::failed || state == HostState::refuses;
    }
    [[nodiscard]] std::uint32_t index() const { return number - 1; }
    [[nodiscard]] broker::Node* node() { return process.node.get(); }
    [[nodiscard]] const broker::Node* node() const { return process.node.get(); }
    /// Its replica of the partition, nullptr if it is down or holds none.
    [[nodiscard]] const broker::Replica* replica(broker::PartitionId partition) const {
        return up() ? process.node->replica(partition) : nullptr;
    }
    /// The same, once recovery of the replica is over.
    [[nodiscard]] const broker::Replica* serving(broker::PartitionId partition) const {
        const broker::Replica* const found = replica(partition);
        return found != nullptr && found->serving() ? found : nullptr;
    }
    /// Whether every replica that serves has stored its whole log.
    [[nodiscard]] bool has_stored_logs(const broker::Topics& topics) const;
    /// Whether the disk failed this process: by an error, by wrong bytes, or for lack of space.
    /// A full disk counts only if it can reject the sync of entries that count as stored already.
    [[nodiscard]] bool met_trouble(const broker::WalTuning& tuning) const;
    /// Whether it met damage that the next process will meet, too.
    [[nodiscard]] bool met_permanent_damage() const;
    [[nodiscard]] Scene scene(Time now) const;
};
using Hosts = std::vector<Host>;  // must not grow, since nodes refer to them

class FaultEngine;

/// Marks the stalls that hold the host's disk as effective.
void credit_stalls(const Host& host, Time now, FaultEngine& faults);
/// Counts one disk operation, and credits the stalls that hold it. Returns whether it is held.
inline bool meets_stall(Host& host, Time now, FaultEngine& faults) {
    ++host.activity.disk_met;
    bool const is_held = host.limits.stalls.at(now);
    if (is_held) {
        credit_stalls(host, now, faults);
    }
    return is_held;
}
/// Requires a deadline before that of the next timer.
void schedule_timer(Host& host, Time deadline, Scheduler& scheduler);
/// Schedules the timer event for the node's next deadline, unless an earlier one is on its way.
inline void arm_timer(Host& host, Scheduler& scheduler) {
    Time const deadline = host.node()->next_deadline();
    if (deadline < host.process.timers.next().deadline) {
        schedule_timer(host, deadline, scheduler);
    }
}
/// Marks the fault that delayed the next timer as effective if the node's deadline has passed; the
/// timer itself may come only after the run. Requires that the timer is late.
void credit_late_timer(const Host& host, Time now, FaultEngine& faults);
/// Marks the disk faults that took effect since the last call.
void credit_disk(Host& host, FaultEngine& faults);

}  // namespace brokersim
