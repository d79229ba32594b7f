// TopicLives: which partitions exist, and the administrator who creates, deletes and changes them.
//
// A partition exists once a broker serves it: from then on that broker's files restore it after a
// crash, and its messages tell the other brokers. Clients begin to use it at that moment, and every
// rule for partitions applies to it. Before that, a crash may erase it without a trace. It ends
// when the first broker removes it, which is recorded in the history. The other brokers follow, and
// once the faults are over nothing of it may be left on any disk.
#pragma once

#include "sim/clients/setting.h"
#include "sim/faults/topic_control.h"
#include "sim/world/host.h"
#include "sim/world/run_checks.h"

#include <cstdint>
#include <map>
#include <optional>
#include <string_view>
#include <vector>

namespace brokersim {

class ClientSet;
class Cluster;
class ProgressRule;
class Steps;

class TopicLives final : public TopicControl {
public:
    TopicLives(const Setting& setting, RunChecks& checks, Cluster& cluster, Steps& steps,
               ClientSet& clients, ProgressRule& progress);

    [[nodiscard]] bool exists(broker::PartitionId partition) const;
    [[nodiscard]] bool was_deleted(broker::PartitionId partition) const {
        return partitions_[partition.value()].deleted;
    }
    [[nodiscard]] bool any_deleted() const;
    /// Whether the partition is deleted, or a leader has accepted its deletion and the
    /// administrator has not given up on it.
    [[nodiscard]] bool is_to_be_deleted(broker::PartitionId partition) const {
        const Partition& known = partitions_[partition.value()];
        return known.deletion_demanded || known.deleted;
    }
    /// The existing partitions, without that of the committed offsets.
    [[nodiscard]] std::vector<std::uint32_t> user_partitions() const;
    /// Whether some broker has begun to create the topic of this partition.
    [[nodiscard]] bool is_begun(const broker::PartitionInfo& info) const;
    /// Updates which partitions exist from the facts of the host's last step.
    void on_step(const Host& host);
    /// Notifies clients of deleted topics once the faults are over. Before that they find out by
    /// themselves.
    void notify_deletions();
    /// Repeats the requests to create and delete topics that some broker has not carried out yet.
    void repeat_requests();

    // TopicControl
    [[nodiscard]] const std::vector<std::uint32_t>& existing_partitions() const override {
        return existing_;
    }
    [[nodiscard]] std::vector<std::uint32_t> existing_topics() const override;
    [[nodiscard]] std::vector<std::uint32_t> partitions_of(std::uint32_t topic) const override;
    [[nodiscard]] std::optional<std::uint32_t> topic_named(std::string_view name) const override;
    bool create_partition(std::uint32_t host, std::uint32_t partition,
                          std::uint32_t element) override;
    bool administrate(const broker::AdminRequested& request) override;
    void give_up_deletion(std::uint32_t partition) override {
        partitions_[partition].deletion_demanded = false;
    }
    bool force_members(std::uint32_t host, std::uint32_t partition,
                       const broker::ForceMembers& left, std::uint32_t element) override;
    [[nodiscard]] std::optional<ForcedOrder> replica_to_force(
        std::uint32_t partition) const override;

private:
    /// Sends the request to this host. Returns whether its broker accepted it.
    bool ask(Host& host, const broker::AdminRequested& request);
    /// R26: asks the leader to transfer its leadership to itself, which it must refuse. Returns
    /// whether the host is still up.
    bool check_self_transfer(Host& host, const broker::AdminRequested& request);
    /// R26: a replica without a leader must obey the order to continue alone. Otherwise its
    /// standstill would be excused as a result of damage.
    void check_forced(const Host& host, broker::PartitionId partition);
    void on_created(broker::PartitionId partition);
    void on_deleted(broker::PartitionId partition);
    void note_revival(const Host& host, broker::PartitionId partition);

    struct Partition {
        bool deleted = false;
        bool was_forced = false;  // a forced reconfiguration came after its deletion
        bool deletion_accepted = false;
        bool deletion_demanded = false;
    };

    Setting setting_;
    RunChecks& checks_;
    Cluster& cluster_;
    Steps& steps_;
    ClientSet& clients_;
    ProgressRule& progress_;
    std::vector<std::uint32_t> existing_;  // ascending
    std::vector<Partition> partitions_;
    /// By request number: how often it was accepted.
    std::map<std::uint64_t, std::uint64_t> accepted_;
};

}  // namespace brokersim
