// The node: the whole broker of one machine as one object. Events in, effects out, in one order.
//
// step(now, event) runs to completion and submits effects through Disk and Network; completions
// come back as events. The node has no threads, callbacks, sleeps or clocks, so the same object
// runs under the simulator and on a real machine. A host constructs a node, boots it, feeds it
// events, wakes it at next_deadline(), and destroys it: a crash is a destructor call.
//
// The node itself only routes: events to its parts, and the output of replicas to the parts that
// wait for it. node_parts.h lists the parts; none of them knows the node.
#pragma once

#include "broker_core/base/probes.h"
#include "broker_core/base/tuning.h"
#include "broker_core/broker/fact.h"
#include "broker_core/broker/metrics.h"
#include "broker_core/broker/node_config.h"
#include "broker_core/broker/replica.h"
#include "broker_core/broker/replica_set.h"
#include "broker_core/broker/topics.h"
#include "broker_core/env/disk.h"
#include "broker_core/env/event.h"
#include "broker_core/env/instant.h"
#include "broker_core/env/network.h"

#include <algorithm>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace broker {

struct NodeParts;
namespace groups {
class Coordinator;
}  // namespace groups

class Node {
public:
    /// The references must outlive the node.
    Node(NodeConfig config, Disk& disk, Network& network);
    Node(const Node&) = delete;
    Node& operator=(const Node&) = delete;
    ~Node();

    /// Starts recovery. Each partition is served once everything it recovered is durable again.
    /// Returns the recovery report of each partition. Errors: damaged, foreign, io_error: this
    /// incarnation ended before it served anything.
    Result<std::vector<wal::RecoveryReport>> boot();
    /// The same, but calls `on_read` after each log. A log holds a copy of its tail in memory until
    /// the disk has synced it, so `on_read` may step the node with DiskDone events, and no others.
    /// It must return an error if that ends the node; an error ends the boot.
    Result<void> boot_each(const std::function<Result<void>(const wal::RecoveryReport&)>& on_read);

    void step(Instant now, const Event& event);

    /// A step without an event, because NodeConfig::recorded has changed. held: the partitions that
    /// are new in it.
    void on_recorded(Instant now, std::span<const PartitionId> held);
    /// No step: the entries that a fact has reported as contradicted have a durable copy.
    void on_saved(PartitionId partition, const raft::Suffix& suffix);

    /// A step without an event, in which the node stops at once, as after an error of its disk.
    void halt(Instant now);
    /// When to send DeadlineReached; Time::never() if no deadline is pending.
    [[nodiscard]] Time next_deadline() const;

    /// The changes that the last step made.
    [[nodiscard]] const std::vector<Fact>& facts() const { return facts_; }
    /// The partitions whose replicas took part in the last step, without duplicates.
    [[nodiscard]] std::span<const PartitionId> stepped() const {
        return replicas_.stepped().list();
    }
    [[nodiscard]] const Probes& probes() const { return probes_; }
    [[nodiscard]] NodeState state() const { return state_; }
    /// Whether the host may accept new client connections.
    [[nodiscard]] bool accepting() const { return state_ == NodeState::running; }
    [[nodiscard]] bool over() const {
        return state_ == NodeState::closed || state_ == NodeState::failed;
    }
    /// After closed: whether everything was answered and synced within the grace period.
    [[nodiscard]] bool clean() const;
    [[nodiscard]] bool serving() const { return replicas_.serving(); }
    /// nullptr if this broker holds no replica of the partition.
    [[nodiscard]] const Replica* replica(PartitionId partition) const {
        return replicas_.get(partition);
    }
    /// As far as this broker knows, whether it holds a replica or not; 0: unknown.
    [[nodiscard]] BrokerId leader_of(PartitionId partition, Time now) const;
    /// A partition as this broker describes it to clients; each list is ascending.
    struct Placement {
        BrokerId leader;  // 0: unknown
        std::vector<BrokerId> voters;
        std::vector<BrokerId> in_sync;
        std::vector<BrokerId> moves_to;  // empty: no reassignment is under way
    };
    [[nodiscard]] Placement placement_of(PartitionId partition, Time now) const;
    /// For NodeConfig::recorded. The count rises with each change.
    [[nodiscard]] std::pair<const NewestWishes&, std::uint64_t> wishes() const;
    /// nullptr unless this broker serves the consumer groups. Valid until the next step.
    [[nodiscard]] const groups::Coordinator* coordinator() const;
    [[nodiscard]] std::uint64_t admitted_bytes() const;
    [[nodiscard]] NodeMetrics metrics() const;

private:
    void begin_step();
    void on_datagram(Time now, const DatagramReceived& event);
    void on_disk_done(Time now, const DiskDone& done);
    void finish_step(Instant now);
    /// Ends the step of every replica that took part, and delivers its output.
    void finish_replicas(Instant now);
    void fail_stop(Time now);

    NodeConfig config_;
    NodeState state_ = NodeState::running;
    Probes probes_;
    std::vector<Fact> facts_;
    ReplicaSet replicas_;
    std::unique_ptr<NodeParts> parts_;
};

}  // namespace broker
