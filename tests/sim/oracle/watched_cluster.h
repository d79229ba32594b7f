// WatchedCluster: whole nodes on simulated disks under the whole event stream, outside any run.
//
// Hosts 1..clustered are one cluster of that many brokers; each host behind them is an island, a
// cluster of its own whose broker also calls itself 1. What a host does may be reported as done by
// another (report_as): that is how a legal node is made to look like one that breaks a rule.
#pragma once

#include "broker_core/partition/record_batch.h"
#include "sim/oracle/event_stream.h"
#include "sim/oracle/host.h"
#include "tests/support/manual_disk.h"

#include <catch2/catch.hpp>

#include <deque>
#include <memory>
#include <span>
#include <string>
#include <vector>

namespace brokersim::test {

class WatchedCluster {
public:
    /// judged_replicas: how many voters the invariants take the partition to have; judged_bytes:
    /// how much of it retention leaves in their view, 0: all.
    WatchedCluster(std::uint32_t clustered, std::uint32_t islands, std::uint32_t judged_replicas,
                   std::uint64_t judged_bytes = 0);

    /// Records that clients ask to delete are removed as if by retention.
    void hide_requests() { hides_requests_ = true; }
    void report_as(std::uint32_t host, std::uint32_t name) { machine(host).name = name; }
    /// What hosts recover from now on is reported as read from a damaged disk.
    void report_damage() { damage_met_ = true; }
    /// The next host that starts sees this older image, as if its recovery had cut the rest.
    void start_with(DiskImage const& shown) { shown_ = &shown; }
    /// Starts a new incarnation of its node on the present disk, which completes at most this many
    /// operations of the recovery.
    void restart(std::uint32_t host, std::size_t operations = SIZE_MAX);
    void step(std::uint32_t host, broker::Event const& event);
    /// Completes the oldest pending disk operation of the host.
    void complete_one(std::uint32_t host);
    void settle() { settle_but(0); }
    /// The disk of this host completes nothing; 0: no host.
    void settle_but(std::uint32_t host);
    [[nodiscard]] VirtualDisk& disk(std::uint32_t host) { return machine(host).disk->disk; }
    [[nodiscard]] broker::Topics const& topics() const { return judged_topics_; }
    /// For a further checker, which reports to the same violations.
    [[nodiscard]] Evidence evidence(const broker::Tuning& tuning = {},
                                    const VirtualNetwork* network = nullptr) {
        return {judged_topics_, tunings_.emplace_back(tuning), model, violations, network};
    }
    [[nodiscard]] PartitionModel& partition() { return model[PartitionId{0}]; }
    /// The base of an event about the host's replica.
    [[nodiscard]] AtReplica at(std::uint32_t host, Time now = {}) {
        return {{host, partition(), now}, node(host), replica(host)};
    }
    /// Datagrams from and to this host are lost from now on; 0: no host.
    void cut(std::uint32_t host) { cut_ = host; }
    /// Messages that this host sends as a leader stay in flight and arrive late.
    void delay(std::uint32_t host) { delayed_ = host; }
    void arrive_late(std::uint32_t host);
    /// Time passes until the host leads; everything settles on the way. A former leader of its
    /// cluster steps down first.
    void elect(std::uint32_t host);
    /// The leader's next heartbeat, and what follows from it.
    void heartbeat(std::uint32_t host);
    /// The same, but stops as soon as it leads, with its no-op not yet written.
    void elect_only(std::uint32_t host);
    /// An acks=1 request with a batch of one record `text`; returns the CRC of its batch.
    std::uint32_t produce(std::uint32_t host, std::string_view text);
    /// The same with these records.
    std::uint32_t produce(std::uint32_t host, std::span<broker::partition::Record const> records);

    [[nodiscard]] broker::Node const& node(std::uint32_t host) { return *machine(host).node; }
    [[nodiscard]] broker::Replica const& replica(std::uint32_t host) {
        return *node(host).replica(PartitionId{0});
    }
    /// id: without a detail. Every subscribed checker reports here too.
    [[nodiscard]] bool fired(std::string const& id) const;
    /// Ids of all rules that fired, in order, except for the election of an island.
    [[nodiscard]] std::string fired_all() const;

private:
    struct Machine {
        std::unique_ptr<broker::Topics> topics;
        std::unique_ptr<ManualDisk> disk;
        EffectBuffer network;
        std::unique_ptr<broker::Node> node;
        broker::BrokerId id;
        std::uint32_t name = 0;
        bool clustered = false;
    };

    Machine& machine(std::uint32_t host) { return *machines_[host - 1]; }
    void boot(std::uint32_t host, std::size_t operations = SIZE_MAX);
    bool deliver(std::uint32_t from);
    void depose_others(std::uint32_t host);

    broker::Topics judged_topics_;
    std::deque<broker::Tuning> tunings_;

public:
    Model model;
    DiskTruth& truth = model.disks;
    LossLedger& losses = model.losses;
    Violations violations;
    EventStream stream;

private:
    std::vector<std::unique_ptr<Machine>> machines_;
    std::uint32_t cut_ = 0;
    std::uint32_t delayed_ = 0;
    std::vector<Effect> late_;
    bool damage_met_ = false;
    bool hides_requests_ = false;
    DiskImage const* shown_ = nullptr;
    Time now_{1'000'000'000};
};

}  // namespace brokersim::test
