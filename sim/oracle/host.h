// Host: one machine of the cluster, and the broker process on it. The world runs it, and the oracle
// looks into it.
#pragma once

#include "broker_core/env/log.h"
#include "broker_core/server/server.h"
#include "scenarios/src/format/run_config.h"
#include "sim/kernel/machine.h"
#include "sim/oracle/events.h"
#include "sim/oracle/post_mortem/first_difference.h"
#include "sim/world.h"

#include <map>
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
inline DiskTrouble trouble_of(const VirtualDisk& disk) {
    const DiskFaults& faults = disk.faults();
    return {faults.errors.reported(), faults.errors.refused(), faults.damage.bad_reads(),
            faults.damage.persistent_bad_reads(), faults.errors.failed_cleanups()};
}

/// One process of a broker, from its start to its end. Each start makes it anew, so that no state
/// of the former process has to be reset.
struct Process {
    std::unique_ptr<broker::Log> log;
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
    /// By incarnation and receiver: the datagrams with which it opened its link to that peer.
    std::map<std::pair<std::uint32_t, broker::BrokerId>, std::vector<Bytes>> introductions;
};

struct Host final : Machine {
    using Machine::Machine;

    const broker::Topics* topics = nullptr;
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
    [[nodiscard]] std::string owner_of(OpId operation) const override {
        broker::PartitionId const partition = broker::partition_of(operation);
        return partition == broker::server::whole_directory ? "" : topics->label(partition) + " ";
    }
    /// The broker on its present disk.
    [[nodiscard]] broker::Member member() const { return {broker::BrokerId{number}, disk_uuid}; }
    /// Whether a member with this host's id names its present disk.
    [[nodiscard]] bool is(const broker::Member& named) const { return disk_uuid == named.disk; }
    [[nodiscard]] bool is_healed() const { return up() && !left_behind; }
    /// Whether it is up and serving, not delayed, and has no memory limit. Disk faults are not
    /// considered.
    [[nodiscard]] bool runs_freely(Time now) const {
        return up() && node()->serving() && !running.stopping && !limits.memory.any() &&
               !is_delayed(now);
    }
    /// Whether it runs freely, and no fault affects its disk. That may be full, or under repair.
    [[nodiscard]] bool is_free_of_faults(Time now) const {
        return runs_freely(now) && !limits.slowness.disk.any() && !limits.stalls.at(now) &&
               !disk->faults().errors.any() && !disk->faults().damage.any();
    }
    /// Whether it runs freely, has handled all events, and waits for no disk operation.
    [[nodiscard]] bool is_idle(Time now) const {
        return runs_freely(now) && process.event == nullptr && inbox.backlog.empty() &&
               disk->operations().none_in_flight();
    }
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
    /// Like replica(), but only if it leads.
    [[nodiscard]] const broker::Replica* leading(broker::PartitionId partition) const {
        const broker::Replica* const found = serving(partition);
        return found != nullptr && found->leads() ? found : nullptr;
    }
    [[nodiscard]] std::uint64_t proposals() const {
        return node()->probes().count(broker::Probe::raft_proposed);
    }
    /// Whether the disk has refused an operation of this process for lack of space.
    [[nodiscard]] bool met_full_disk() const {
        return disk->faults().errors.refused() > process.trouble_before.refusals;
    }
    /// Whether the disk has failed this process with an I/O error, wrong bytes, or lack of space.
    /// Lack of space counts only if it can fail the sync of entries that already count as stored.
    [[nodiscard]] bool met_trouble(const broker::WalTuning& tuning) const {
        DiskTrouble const now = trouble_of(*disk);
        bool const rejects_syncs = !tuning.preallocate || disk->files().spec().traits.copy_on_write;
        return now.errors > process.trouble_before.errors ||
               now.damage > process.trouble_before.damage ||
               (rejects_syncs && tuning.durability != broker::Durability::fsync && met_full_disk());
    }
    /// Whether this process has read damage that the next process will find, too.
    [[nodiscard]] bool met_permanent_damage() const {
        return trouble_of(*disk).permanent_damage > process.trouble_before.permanent_damage;
    }
    [[nodiscard]] Scene scene() const {
        return {number, up() ? node() : nullptr, disk.get(),
                process.recovered ? Mechanisms{} : last_false_claims};
    }
    /// The base of an event about the running broker.
    [[nodiscard]] AtBroker at(Time now) const { return {number, *node(), clock.at(now).monotonic}; }
};
using Hosts = std::vector<Host>;  // must not grow, since nodes refer to them

/// The probe counts of every incarnation of every node, by node, then by incarnation.
inline std::vector<NodeLife> lives_of(const Hosts& hosts) {
    std::vector<NodeLife> lives;
    for (const Host& host : hosts) {
        lives.insert(lives.end(), host.ended.lives.begin(), host.ended.lives.end());
        if (host.process.server) {
            lives.push_back(NodeLife{host.number, host.incarnation, host.node()->probes()});
        }
    }
    return lives;
}

}  // namespace brokersim
