// Host: one machine of the cluster, with its disk and clock, and the broker process that runs on
// it.
#pragma once

#include "broker_core/base/random.h"
#include "broker_core/server/server.h"
#include "scenarios/src/format/run_config.h"
#include "sim/devices/virtual_disk.h"
#include "sim/engine/holds.h"
#include "sim/engine/host_clock.h"
#include "sim/engine/process_timers.h"
#include "sim/engine/scheduler.h"
#include "sim/faults/cluster_view.h"
#include "sim/faults/machine_control.h"
#include "sim/oracle/events.h"
#include "sim/oracle/post_mortem/first_difference.h"
#include "sim/world/disk_schedule.h"
#include "sim/world/introductions.h"
#include "sim/world/outcome.h"
#include "sim/world/server_config.h"

#include <deque>
#include <memory>
#include <optional>
#include <vector>

namespace brokersim {

/// A network action of a step. It is held back until the invariants have checked the step.
struct Effect {
    enum class Kind : std::uint8_t {
        datagram,
        response,
        close,
        read,
        read_not,
        await_room
    } kind = Kind::datagram;
    std::uint32_t to = 0;  // broker (0-based) or connection
    Bytes bytes;
    /// How many disk operations the host had submitted before this network action.
    std::uint64_t disk_ops = 0;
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
    bool claim(broker::ConnectionId connection, std::size_t bytes) override {
        if (bytes > claim_bytes_max && connection != may_claim) {
            add(Effect::Kind::await_room, id_of(connection), {});
            return false;
        }
        may_claim = connection == may_claim ? broker::ConnectionId{} : may_claim;
        ++memory_of(id_of(connection)).claims;
        return true;
    }
    void hold(broker::ConnectionId connection, const Held& held) override {
        memory_of(id_of(connection)).held = held;
    }

    struct Memory {
        Held held;
        std::int64_t claims = 0;  // that no response with records has used yet
    };
    Memory& memory_of(std::uint32_t connection) {
        if (connection >= memory.size()) {
            memory.resize(connection + 1);
        }
        return memory[connection];
    }

    std::vector<Effect> effects;
    std::vector<Memory> memory;  // by connection
    /// Under a memory_limit fault, larger claims fail, except one in the step of its RoomFreed.
    std::uint64_t claim_bytes_max = UINT64_MAX;
    broker::ConnectionId may_claim;
    /// The host's disk. Its count of submitted operations orders network actions among disk
    /// operations.
    const VirtualDisk* disk = nullptr;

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
    failed,   // its broker failed because of a bug, and stays down
    refuses,  // its broker found permanent damage and refuses to start until the disk is repaired
};

/// A crash that happens inside the next step that sends a message or submits a disk operation.
struct PlannedCrash {
    CrashKind kind = CrashKind::process;
    CrashShape shape = CrashShape::drawn;
    std::uint32_t element = 0;
};

/// Cumulative counts of the errors and damage that a disk has shown to its processes.
struct DiskTrouble {
    std::uint64_t errors = 0;    // I/O errors reported
    std::uint64_t refusals = 0;  // operations refused for lack of space
    std::uint64_t damage = 0;    // reads that returned wrong bytes
    std::uint64_t permanent_damage = 0;
    std::uint64_t failed_cleanups = 0;
};
DiskTrouble trouble_of(const VirtualDisk& disk);

/// A step that takes virtual time because of a slow_cpu fault. It may outlast that fault.
struct SlowStep {
    Time ends;
    std::uint32_t element = 0;
};

/// One process of a broker, from its start to its end. Each start makes it anew, so that no state
/// of the former process has to be reset.
struct Process {
    std::unique_ptr<ProcessLog> log;
    std::unique_ptr<broker::server::Server> server;
    std::vector<broker::ConnectionId> links;  // whose introductions it has received
    const broker::Event* event = nullptr;     // the event being handled; nullptr between steps
    bool stopping = false;                    // a graceful stop is under way
    bool replied = false;                     // it has answered a client
    bool recovered = false;                   // it has finished recovery and begun to serve
    ProcessTimers timers;
    Time busy_until;     // the end of its boot or of its last step
    SlowStep slow_step;  // the last step that a slow_cpu fault prolonged
    Time slowed_until;   // the end of the last boot or disk operation that a fault delayed
    std::optional<Time> backlog_at;       // when its backlog event is due; earlier ones are stale
    std::vector<HeldOperation> held_ops;  // held until the last stall of the disk ends
    std::uint64_t memory_waits = 0;       // requests that waited for a memory limit
    std::optional<PlannedCrash> planned_crash;
    DiskTrouble trouble_before;  // the disk's counters when this process started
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

/// The records that a host keeps of its ended processes.
struct EndedProcesses {
    std::vector<NodeLife> lives;   // the probe counts of each
    broker::NodeMetrics counters;  // the sum of their metrics
    PastIntroductions introductions;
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

    std::unique_ptr<DiskSchedule> schedule;
    std::unique_ptr<VirtualDisk> disk;
    broker::DiskUuid disk_uuid;
    std::uint32_t disks = 1;     // how many disks it has had, including the current one
    bool has_empty_disk = true;  // no broker has started on it

    EffectBuffer network;
    HostState state = HostState::down;
    std::uint32_t incarnation = 0;  // of the current or last process
    Process process;
    bool started_once = false;
    bool stopped_cleanly = false;  // the last process ended by a graceful stop in time
    bool left_behind = false;      // the heal phase leaves it as the faults left it

    Mechanisms last_false_claims;  // of the last process, at its end

    Inbox inbox;
    HostLimits limits;

    Activity activity;
    EndedProcesses ended;

    [[nodiscard]] bool up() const { return state == HostState::up; }
    /// When the last step, timer, boot or disk operation that a fault has delayed is over. That may
    /// be long after the end of the fault.
    [[nodiscard]] Time delayed_until() const;
    /// Whether a fault slows or pauses the host or alters its clock, or delayed work is still
    /// pending.
    [[nodiscard]] bool is_delayed(Time now) const;
    /// Whether it is up and serving, not delayed, and has no memory limit. Disk faults are not
    /// considered.
    [[nodiscard]] bool runs_freely(Time now) const;
    /// Whether it runs freely, has handled all events, and waits for no disk operation.
    [[nodiscard]] bool is_idle(Time now) const;
    /// Whether it is down and cannot simply be restarted.
    [[nodiscard]] bool broken() const {
        return state == HostState::failed || state == HostState::refuses;
    }
    [[nodiscard]] std::uint32_t index() const { return number - 1; }
    [[nodiscard]] const broker::Node* node() const {
        return process.server ? &process.server->node() : nullptr;
    }
    /// Its replica of the partition, nullptr if it is down or holds none.
    [[nodiscard]] const broker::Replica* replica(broker::PartitionId partition) const {
        return up() ? process.server->node().replica(partition) : nullptr;
    }
    /// Like replica(), but also nullptr while the replica is still recovering.
    [[nodiscard]] const broker::Replica* serving(broker::PartitionId partition) const {
        const broker::Replica* const found = replica(partition);
        return found != nullptr && found->serving() ? found : nullptr;
    }
    /// Whether every replica that serves has stored its whole log.
    [[nodiscard]] bool has_stored_logs(const broker::Topics& topics) const;
    /// Whether the disk has failed this process with an I/O error, wrong bytes, or lack of space.
    /// Lack of space counts only if it can fail the sync of entries that already count as stored.
    [[nodiscard]] bool met_trouble(const broker::WalTuning& tuning) const;
    /// Whether this process has read damage that the next process will find, too.
    [[nodiscard]] bool met_permanent_damage() const;
    [[nodiscard]] Scene scene() const;
    /// The base of an event about the running broker.
    [[nodiscard]] AtBroker at(Time now) const { return {number, *node(), clock.at(now).monotonic}; }
};
using Hosts = std::vector<Host>;  // must not grow, since nodes refer to them

class FaultEngine;

/// Marks the faults that currently stall the host's disk as effective.
void credit_stalls(const Host& host, Time now, FaultEngine& faults);
/// Counts one disk operation, and marks the faults that stall it as effective. Returns whether the
/// operation must wait.
inline bool meets_stall(Host& host, Time now, FaultEngine& faults) {
    ++host.activity.disk_met;
    bool const is_held = host.limits.stalls.at(now);
    if (is_held) {
        credit_stalls(host, now, faults);
    }
    return is_held;
}
/// Schedules a timer event. Requires a deadline earlier than that of the host's next timer.
void schedule_timer(Host& host, Time deadline, Scheduler& scheduler);
/// Schedules the timer event for the node's next deadline, unless an earlier one is on its way.
inline void arm_timer(Host& host, Scheduler& scheduler) {
    Time const deadline = host.process.server->next_deadline();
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
