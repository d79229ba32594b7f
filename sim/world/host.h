// Host: one machine of the cluster, and the broker process that runs on it.
#pragma once

#include "broker_core/server/server.h"
#include "scenarios/src/format/run_config.h"
#include "sim/kernel/machine.h"
#include "sim/oracle/events.h"
#include "sim/oracle/post_mortem/first_difference.h"
#include "sim/world/introductions.h"
#include "sim/world/outcome.h"
#include "sim/world/server_config.h"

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

/// Cumulative counts of the errors and damage that a disk has shown to its processes.
struct DiskTrouble {
    std::uint64_t errors = 0;    // I/O errors reported
    std::uint64_t refusals = 0;  // operations refused for lack of space
    std::uint64_t damage = 0;    // reads that returned wrong bytes
    std::uint64_t permanent_damage = 0;
    std::uint64_t failed_cleanups = 0;
};
DiskTrouble trouble_of(const VirtualDisk& disk);

/// One process of a broker, from its start to its end. Each start makes it anew, so that no state
/// of the former process has to be reset.
struct Process {
    std::unique_ptr<ProcessLog> log;
    std::unique_ptr<broker::server::Server> server;
    std::vector<broker::ConnectionId> links;  // whose introductions it has received
    const broker::Event* event = nullptr;     // the event being handled; nullptr between steps
    bool replied = false;                     // it has answered a client
    bool recovered = false;                   // it has finished recovery and begun to serve
    std::uint64_t memory_waits = 0;           // requests that waited for a memory limit
    DiskTrouble trouble_before;               // the disk's counters when this process started
};

/// The records that a host keeps of its ended processes.
struct EndedProcesses {
    std::vector<NodeLife> lives;   // the probe counts of each
    broker::NodeMetrics counters;  // the sum of their metrics
    PastIntroductions introductions;
};

struct Host final : Machine {
    using Machine::Machine;

    broker::DiskUuid disk_uuid;
    std::uint32_t disks = 1;     // how many disks it has had, including the current one
    bool has_empty_disk = true;  // no broker has started on it

    EffectBuffer network;
    Process process;
    bool started_once = false;
    bool stopped_cleanly = false;  // the last process ended by a graceful stop in time
    bool left_behind = false;      // the heal phase leaves it as the faults left it

    Mechanisms last_false_claims;  // of the last process, at its end

    EndedProcesses ended;

    [[nodiscard]] Time next_deadline() const override { return process.server->next_deadline(); }
    /// Whether it is up and serving, not delayed, and has no memory limit. Disk faults are not
    /// considered.
    [[nodiscard]] bool runs_freely(Time now) const;
    /// Whether it runs freely, has handled all events, and waits for no disk operation.
    [[nodiscard]] bool is_idle(Time now) const;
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

}  // namespace brokersim
