// Server: one broker process, without its system calls. brokerd and the simulator both start a
// broker with start_server(), feed it events, and wake it at next_deadline().
//
// The node (broker/node.h) replicates and serves partitions. The server decides what the node may
// rely on: which data directory it runs on, which peers it hears, and which repairs an operator has
// ordered. It also writes the log for that operator.
#pragma once

#include "broker_core/broker/node.h"
#include "broker_core/env/disk_queue.h"
#include "broker_core/env/log.h"
#include "broker_core/server/client_admission.h"
#include "broker_core/server/config.h"
#include "broker_core/server/forced_leaders.h"
#include "broker_core/server/health.h"
#include "broker_core/server/lost_records.h"
#include "broker_core/server/manifest_store.h"
#include "broker_core/server/paced_disk.h"
#include "broker_core/server/peer_screen.h"
#include "broker_core/server/unsupported_requests.h"

#include <functional>
#include <memory>
#include <vector>

namespace broker::server {

/// The host's devices for one broker process. They must outlive the server.
struct Machine {
    Disk& disk;
    DiskQueue& queue;  // of that disk
    Network& network;
    Log& log;
    std::function<Instant()> clock;  // read only during the start, which may take long
};

class Server {
public:
    /// For start_server(). manifest: as it is on the disk.
    Server(const ServerConfig& config, const Machine& machine, Manifest manifest,
           std::vector<AcceptedLoss> losses);
    Server(const Server&) = delete;
    Server& operator=(const Server&) = delete;
    ~Server() = default;

    /// For start_server(): reads the logs. Errors: those of Node::boot().
    Result<void> boot();

    /// Handles one event, with exactly one step of the node. Returns the event as the node got it,
    /// valid until the next step. Requires !node().over().
    const Event& step(Instant now, const Event& event);

    /// When to send DeadlineReached.
    [[nodiscard]] Time next_deadline() const { return earlier(node_.next_deadline(), deadline_); }

    /// The host sends these datagrams first on each link that it opens to this peer.
    [[nodiscard]] std::vector<Bytes> introduction(BrokerId peer) const {
        return peers_.introduction(peer);
    }

    /// Whether the host may accept a new connection of a client.
    [[nodiscard]] bool admits_clients() const { return admission_.is_open() && node_.accepting(); }

    /// Whether the node has stopped because the directory belongs to another cluster.
    [[nodiscard]] bool stopped_as_foreign() const { return stopped_as_foreign_; }
    /// Whether it has stopped because its leader lacks committed records.
    [[nodiscard]] bool stopped_for_lost_records() const { return lost_.needs_restart(); }

    [[nodiscard]] const Node& node() const { return node_; }
    [[nodiscard]] const Manifest& manifest() const { return manifest_.current(); }
    /// The recovery report of each log.
    [[nodiscard]] const std::vector<wal::RecoveryReport>& recoveries() const { return recoveries_; }

private:
    const Event& step_node(Instant now, const Event& event);
    const Event& on_datagram(Instant now, const Event& event, const DatagramReceived& datagram);
    void on_disk_done(Instant now, const Event& event, const DiskDone& done);
    const Event& on_deadline(Instant now, const Event& event);
    void after_step(Time now);
    /// Records in the manifest whether the replica is the only one of its partition.
    void note_members(PartitionId partition);
    /// When the broker stops unless a peer of its own cluster connects; never: it need not.
    [[nodiscard]] Time foreign_deadline(Time now);
    /// Completes the recovery of the logs that were read so far, except those that lack space.
    Result<void> finish_recoveries();
    void say_recovery(const wal::RecoveryReport& report);
    void say_damage(PartitionId partition);
    void say_end();

    Machine machine_;
    const Topics& topics_;
    Duration peer_patience_;  // brokers of another cluster may connect before those of its own
    ManifestStore manifest_;
    PeerScreen peers_;
    PacedDisk node_disk_;
    Node node_;
    LostRecords lost_;
    ForcedLeaders forced_;
    ClientAdmission admission_;
    Health health_;
    UnsupportedRequests unsupported_;
    std::vector<wal::RecoveryReport> recoveries_;
    Event substitute_ = DeadlineReached{};  // the last event that the node got instead of another
    Time deadline_ = Time::never();         // the earliest one of all parts but the node
    Time foreign_since_ = Time::never();
    std::uint64_t wish_changes_ = 0;  // that the manifest has
    bool stopped_as_foreign_ = false;
};

struct Refusal {
    Error error;
    /// true: the directory or its logs are damaged or incomplete. false: the directory is not the
    /// one that the flags describe, or the broker cannot use it.
    bool is_damage = false;
    Probes probes{};  // what the boot reached
};

/// Opens the data directory, makes the repairs that the flags order, and reads the logs. Blocks
/// meanwhile. The server then completes the recovery in its steps. A refusal is in the log already;
/// it may come after the logs of other partitions were rewritten, and their retention applied.
std::expected<std::unique_ptr<Server>, Refusal> start_server(const ServerConfig& config,
                                                             const Machine& machine);

/// The partitions that were formed with a replica on this broker; at least 1.
std::uint64_t partitions_formed(const Topics& topics, BrokerId broker);

}  // namespace broker::server
