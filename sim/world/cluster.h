// Cluster: the hosts of our brokers, with their processes, disks and clients, under the oracle.
//
//   delivery.cpp    an event reaches a host, and becomes an event of its broker::Node
//   steps.cpp       the node makes a step, and its effects leave
//   processes.cpp   a process starts, stops or crashes
//   showing.cpp     what the log and the state of a replay show
//   cluster.cpp     what faults may ask about the hosts
#pragma once

#include "sim/kernel/machines.h"
#include "sim/oracle/oracle.h"
#include "sim/world/client_set.h"
#include "sim/world/disks.h"
#include "sim/world/probe_triggers.h"
#include "sim/world/topic_lives.h"

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace brokersim {

enum class NodeChange : std::uint8_t;

class Cluster final : public Machines {
    Oracle oracle_;
    Hosts hosts_;

public:
    Cluster(const Setting& setting, bool checks_invariants);
    ~Cluster() override { broker::probe_hits = nullptr; }

    Disks disks{oracle_, *this};
    TopicLives lives{oracle_, *this};
    ClientSet clients{oracle_};
    ProbeTriggers triggers{oracle_};

    [[nodiscard]] Oracle& oracle() { return oracle_; }
    [[nodiscard]] const Oracle& oracle() const { return oracle_; }
    [[nodiscard]] Hosts& hosts() { return hosts_; }
    [[nodiscard]] const Hosts& hosts() const { return hosts_; }
    [[nodiscard]] Host& operator[](std::uint32_t index) { return hosts_[index]; }
    [[nodiscard]] const Host& operator[](std::uint32_t index) const { return hosts_[index]; }

    /// Gives the event to the host's node. The process may be gone afterwards.
    void step(Host& host, const broker::Event& event);
    /// The flags of the host's next process.
    [[nodiscard]] broker::server::ServerConfig flags_of(const Host& host) const;

    /// Drops the probes that were reached since the last step, as by the brokers of a drill.
    void forget_probes() { probe_hits_.clear(); }
    [[nodiscard]] std::string client_name(std::uint32_t client) const override {
        return clients.name_of(client);
    }

    // ProcessControl
    bool start(std::uint32_t host) override;
    bool stop(std::uint32_t host) override;
    bool crash(std::uint32_t host, CrashKind kind, CrashShape shape = CrashShape::drawn) override {
        return crash_with(host, kind, Survival{shape, {}});
    }
    void limit_memory(std::uint32_t host, std::uint64_t bytes, std::uint32_t element) override;
    void lift_memory(std::uint32_t host, std::uint32_t element) override;
    void take_address(std::uint32_t host, std::uint32_t element, bool declared) override;
    void free_address(std::uint32_t host, std::uint32_t element) override;

    /// Like crash(), but the caller decides which unsynced data survives a power loss.
    bool crash_with(std::uint32_t host, CrashKind kind, const Survival& loss);
    /// Records in the history that all leaderships of this process have ended. For a process that
    /// stops or stays cut off without stepping down: if it was already deposed, no election follows
    /// either, and the history would lack the change of leader.
    void declare_leaderships_ended(const Host& host) const;

    /// Describes the failed start that ends the run; empty: none. A start ends the run if a
    /// start_conflict fault with `declared` off has taken the broker's address.
    [[nodiscard]] const std::string& start_failure() const { return start_failure_; }
    [[nodiscard]] const std::vector<std::string>& failed_starts() const { return failed_starts_; }
    [[nodiscard]] const std::vector<Recovery>& recoveries() const { return recoveries_; }

    // ClusterView
    [[nodiscard]] bool is_serving(std::uint32_t host) const override {
        return hosts_[host].up() && hosts_[host].node()->serving();
    }
    [[nodiscard]] std::uint32_t in_flight(std::uint32_t host, std::uint32_t kinds) const override;
    [[nodiscard]] std::uint32_t partitions() const override {
        return static_cast<std::uint32_t>(oracle_.topics.partitions().size());
    }
    [[nodiscard]] std::optional<std::uint32_t> leader_of(std::uint32_t partition) const override {
        const Host* const leader = oracle_.leader_of(PartitionId{partition});
        return leader != nullptr ? std::optional{leader->index()} : std::nullopt;
    }
    [[nodiscard]] const std::vector<broker::BrokerId>& replicas_of(
        std::uint32_t partition) const override {
        return oracle_.topics.partition(broker::PartitionId{partition}).replicas;
    }
    [[nodiscard]] std::vector<std::uint32_t> voters_of(std::uint32_t partition) const override;
    [[nodiscard]] std::vector<std::uint32_t> hosts_in_role(TargetKind role,
                                                           std::uint32_t partition) const override;
    [[nodiscard]] std::vector<std::uint32_t> in_sync_of(std::uint32_t partition) const override;
    [[nodiscard]] std::optional<std::uint64_t> log_end(std::uint32_t host,
                                                       std::uint32_t partition) const override;
    [[nodiscard]] std::optional<PartitionView> partition_view(
        std::uint32_t partition) const override;
    [[nodiscard]] bool has_new_disk(std::uint32_t host) const override {
        return hosts_[host].disks > 1;
    }
    [[nodiscard]] broker::Member member(std::uint32_t host) const override {
        return hosts_[host].member();
    }
    [[nodiscard]] bool may_hold(std::uint32_t host, std::uint32_t partition) const override;
    [[nodiscard]] std::optional<ReplicaSet> newest_members(std::uint32_t partition) const override;
    [[nodiscard]] Duration largest_election_timeout() const override;

private:
    // delivery.cpp
    void deliver(const Work& work) override;
    void on_disk_done(const Work& work);
    void on_datagram(const Work& work);
    void on_connected(const Work& work);
    void on_closed(const Work& work);
    void on_request(const Work& work);
    /// The broker has resumed reading from a connection: delivers the next buffered frame.
    void on_unread(const Work& work);
    /// A connection whose claim failed may claim once.
    void on_room(const Work& work);
    /// Opens the link from one process of the sender to the host's process. A real link is a TCP
    /// connection, whose introduction arrives before all else. Simulated datagrams are lost and
    /// reordered one by one, so it comes with the first one, whose sender may have ended by then.
    void introduce(const Host& sender, std::uint32_t incarnation, Host& host);
    /// Passes the request to the broker, and records the replica's state at its arrival.
    void deliver_request(Host& host, std::uint32_t connection, const FrameInFlight& frame);
    void deliver_to_coordinator(Host& host, std::uint32_t connection, RequestTag& tag,
                                ByteSpan payload);
    /// For the administrator's client, whose bytes need not be a frame.
    void deliver_call(Host& host, std::uint32_t connection, RequestTag& tag, ByteSpan bytes);
    /// Returns the tag of the request; nullptr if it has no response.
    RequestTag* note_arrival(Connection& connection, const Host& host,
                             const FrameInFlight& request) const;
    /// Completes a disk operation, and informs the oracle.
    broker::DiskDone complete(Host& host, std::uint32_t slot);

    // steps.cpp
    /// The host closes the connection of a client.
    void close(const Host& host, std::uint32_t connection);
    /// Passes the datagrams, responses and connection changes of the step to the network.
    void release_effects(Host& host);
    /// Lets the connection claim memory a moment later.
    void await_room(const Host& host, std::uint32_t id);
    /// Marks the memory limit as effective if it made a request wait.
    void credit_memory(Host& host);
    /// The inputs of a step: its event, the node's clock, the number of disk operations submitted
    /// before it, and the node's state before it.
    struct StepDone {
        const broker::Event& event;
        broker::Instant clock;
        std::uint64_t submitted;
        broker::NodeState began_in;
    };
    void after_step(Host& host, const StepDone& done);
    void trace_facts(const Host& host) const;
    void record_leaders(const Host& host);
    /// Carries out the planned crash: only a random prefix of the step's effects happens.
    /// submitted: the number of disk operations that the host had submitted before the step.
    void crash_inside(Host& host, std::uint64_t submitted);
    void note_recovered(Host& host);
    void send_datagram(const Host& host, Effect& effect);
    void respond(Host& host, Effect& effect);
    void send_response(Host& host, Effect& effect, const RequestTag& tag,
                       const Oracle::Answer& answer);
    void set_reading(std::uint32_t connection, bool reads) const;
    /// Schedules the delivery of the connection's next buffered request or close, if the broker is
    /// reading from it.
    void schedule_unread(std::uint32_t connection) const;

    // showing.cpp
    void write_process(StateTree& out, std::uint32_t host, Extent extent) const override;
    void write_disk(StateTree& out, std::uint32_t host) const override;
    [[nodiscard]] std::string text_of(std::uint32_t from, ByteSpan datagram) const override;
    [[nodiscard]] const std::string& label_of(PartitionId partition) const;
    /// Adds the probes that the host has just reached to the trace.
    void trace_probes(const Host& host);
    void trace_fact(const Host& host, const broker::Fact& fact) const;

    // processes.cpp
    using BootFailure = Oracle::FailedStart;

    /// Starts the server, which reads its disk. expected_clean: the last process stopped
    /// gracefully.
    BootFailure boot(Host& host, bool expected_clean);
    void refuse_start(Host& host, const BootFailure& failure);
    void fail_to_bind(Host& host);
    void report_recovery(const Host& host, const std::vector<broker::wal::RecoveryReport>& reports,
                         bool expected_clean);
    /// Keeps the process busy for as long as the disk reads of its boot would have taken, and
    /// for the time that it `waited` for other operations.
    void charge_boot(Host& host, std::uint64_t reads, Duration waited) const;
    void send_memory_limit(Host& host);
    /// Destroys the process state, but keeps its probe counts and metrics.
    void release(Host& host);
    /// Releases the process, saves evidence for the post-mortem, and handles the events that were
    /// waiting for it.
    void tear_down(Host& host, HostState state);
    /// Tells rules, faults and scripts that the process is gone.
    void announce_down(const Host& host);
    void observe(const Host& host, NodeChange change) const;
    /// Cleans up after a node that has exited by itself: after a graceful stop, or a disk error.
    void end(Host& host);
    /// Kills a node that failed a CHECK. Once the faults are over it stays down, since it would
    /// fail at the same place again. excused: damage beyond the budget explains the failure.
    void end_tripped(Host& host, bool excused);

    /// The configuration of the most up-to-date replica, or the committed one if that is newer or
    /// no replica runs: a replica that fell behind may still use a configuration that was replaced.
    [[nodiscard]] const Configuration& newest_configuration(PartitionId partition) const;

    std::vector<broker::ProbeHit> probe_hits_;  // empty unless the trace has a sink
    mutable std::vector<std::string> labels_;   // of the partitions, once a state is written
    std::string start_failure_;
    std::vector<std::string> failed_starts_;
    std::vector<Recovery> recoveries_;
    /// Lets in_flight() skip its search. By host and kind of work: the last step after which no
    /// replica of the host had such work in flight.
    mutable std::vector<std::array<std::uint64_t, arm_on_count>> idle_after_;
};

/// Gauges of the nodes that are up, and counters over all incarnations.
broker::NodeMetrics metrics_of(const Hosts& hosts);

}  // namespace brokersim
