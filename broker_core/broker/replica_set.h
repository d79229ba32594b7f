// The replicas that one broker holds, and which of them take part in the present step.
#pragma once

#include "broker_core/broker/deadlines.h"
#include "broker_core/broker/metrics.h"
#include "broker_core/broker/node_config.h"
#include "broker_core/broker/partition_set.h"
#include "broker_core/broker/replica.h"

#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

namespace broker {

class ReplicaSet {
public:
    /// Holds the replicas that the cluster was formed with. The references must outlive the set.
    ReplicaSet(const NodeConfig& config, Disk& disk, Probes& probes, std::vector<Fact>& facts);
    ReplicaSet(const ReplicaSet&) = delete;
    ReplicaSet& operator=(const ReplicaSet&) = delete;

    /// The number of partition ids, whether this broker holds a replica or not.
    [[nodiscard]] std::size_t size() const { return replicas_.size(); }
    /// By partition id; nullptr: this broker holds no replica.
    [[nodiscard]] const std::vector<std::unique_ptr<Replica>>& all() const { return replicas_; }
    [[nodiscard]] const Replica* get(PartitionId partition) const {
        return replicas_[partition.value()].get();
    }
    [[nodiscard]] Replica* get(PartitionId partition) { return replicas_[partition.value()].get(); }
    /// nullptr unless this broker leads the partition.
    [[nodiscard]] const Replica* leading(PartitionId partition) const {
        const Replica* const replica = get(partition);
        return replica != nullptr && replica->leads() ? replica : nullptr;
    }
    [[nodiscard]] Replica* leading(PartitionId partition) {
        Replica* const replica = get(partition);
        return replica != nullptr && replica->leads() ? replica : nullptr;
    }
    [[nodiscard]] bool serving() const;
    /// The figures of the logs; the counters include those of removed replicas.
    [[nodiscard]] NodeMetrics metrics() const;

    // Which partitions exist, as far as this broker knows. PartitionLifecycle changes that.
    [[nodiscard]] bool is_deleted(PartitionId partition) const {
        return deleted_.contains(partition);
    }
    [[nodiscard]] bool exists(PartitionId partition) const {
        return !is_deleted(partition) &&
               (get(partition) != nullptr || !env_.topics.topic_of(partition).created_later);
    }
    /// The partition of that topic and index; nullopt unless it exists.
    [[nodiscard]] std::optional<PartitionId> find(std::string_view topic,
                                                  std::int32_t index) const {
        std::optional<PartitionId> const partition = env_.topics.find(topic, index);
        return partition && exists(*partition) ? partition : std::nullopt;
    }
    /// Adds a replica that is not booted yet. Requires that there is none, and no deletion.
    Replica& add(PartitionId partition);
    /// Permanent. A replica stays until remove().
    void set_deleted(PartitionId partition) { deleted_.insert(partition); }
    /// Requires a replica.
    void remove(PartitionId partition);
    /// Divides shared_memory_bytes among the present replicas.
    void share_memory();

    // The present step.
    void begin_step() {
        touched_.clear();
        stepped_.clear();
    }
    /// Records that the replica takes part in this step, so that the node delivers its output.
    Replica& touch(PartitionId partition) {
        touched_.insert(partition);
        stepped_.insert(partition);
        return *get(partition);
    }
    /// Touches a replica and lets it prove that it still leads. Returns the number under which its
    /// output will report the result; nullopt: it cannot begin a proof now.
    std::optional<std::uint64_t> confirm_leadership(Time now, PartitionId partition);
    /// The replicas that were touched since clear_touched().
    [[nodiscard]] const PartitionSet& touched() const { return touched_; }
    void clear_touched() { touched_.clear(); }
    /// The replicas that were touched since begin_step().
    [[nodiscard]] const PartitionSet& stepped() const { return stepped_; }
    /// Only a touched replica changes its deadline.
    void set_deadline(PartitionId partition, Time deadline) { deadlines_.set(partition, deadline); }
    [[nodiscard]] const Deadlines& deadlines() const { return deadlines_; }

private:
    Tuning tuning_;                 // as configured, but share_memory() lowers hot_buffer_bytes
    std::uint64_t hot_buffer_max_;  // as configured
    ReplicaEnv env_;
    std::vector<std::unique_ptr<Replica>> replicas_;
    PartitionSet deleted_;
    PartitionSet touched_;
    PartitionSet stepped_;
    Deadlines deadlines_;
    std::uint64_t proofs_ = 0;  // of leadership, begun so far
    NodeMetrics removed_;       // counters of removed replicas
};

}  // namespace broker
