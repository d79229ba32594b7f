// LiveCluster: what faults, targets and triggers know of the partitions of real brokers, from their
// metadata. It also requests reassignments; brokerd accepts no other request about topics.
#pragma once

#include "sim/live/background.h"
#include "sim/live/live_hosts.h"
#include "sim/live/live_run.h"

#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

namespace brokersim {

/// One broker's view of a partition. Brokers are named by the cluster's ids.
struct PartitionMetadata {
    std::int32_t leader = -1;  // -1: no leader
    std::vector<std::int32_t> replicas;
    bool is_denied = false;  // the broker has current metadata, and it lacks this partition
};

class LiveCluster final : public ClusterView, public TopicControl, public AdminControl {
public:
    /// One response proves nothing, because a broker that has just started may have stale metadata.
    /// A partition has vanished once every broker has denied it for this long, without a break.
    static constexpr std::chrono::seconds denied_for{10};

    /// has_requests: returns whether any client waits for a response.
    LiveCluster(const Setting& setting, const LiveStage& stage, const LiveHosts& hosts,
                Observations& observations, std::function<bool()> has_requests);

    void watch_leaders();
    /// Requires watch_leaders(), and that every partition has had a leader.
    void watch_for_vanishing();
    void stop_watching();
    /// Takes the latest metadata, and reports leader changes.
    void look();

    [[nodiscard]] bool has_vanished(std::uint32_t partition) const {
        return partitions_[partition].has_vanished;
    }
    [[nodiscard]] bool has_any_vanished() const;
    /// How often the leadership of a partition has moved to another broker.
    [[nodiscard]] std::uint64_t leader_changes() const { return leader_changes_; }
    /// The label of a partition that exists and has no leader; empty if there is none.
    [[nodiscard]] std::string leaderless() const;

    // ClusterView
    std::uint32_t brokers() const override { return setting_.config.brokers; }
    bool is_up(std::uint32_t host) const override {
        return hosts_[host].state == LiveHost::State::up;
    }
    bool is_running(std::uint32_t host) const override { return !hosts_[host].is_down(); }
    bool is_serving(std::uint32_t host) const override { return hosts_[host].serves(); }
    bool is_failed(std::uint32_t host) const override { return hosts_[host].failed; }
    std::uint32_t incarnation(std::uint32_t host) const override {
        return hosts_[host].incarnation;
    }
    const Activity& activity(std::uint32_t host) const override { return hosts_[host].activity; }
    std::uint64_t disk_activity(std::uint32_t host) const override;
    std::uint64_t disk_completions(std::uint32_t host) const override;
    std::uint32_t in_flight(std::uint32_t host, std::uint32_t kinds) const override;
    std::uint32_t partitions() const override { return static_cast<std::uint32_t>(all_.size()); }
    std::optional<std::uint32_t> leader_of(std::uint32_t partition) const override;
    std::vector<std::uint32_t> voters_of(std::uint32_t partition) const override;
    const std::vector<broker::BrokerId>& replicas_of(std::uint32_t partition) const override {
        return setting_.topics.partition(broker::PartitionId{partition}).replicas;
    }
    std::optional<PartitionView> partition_view(std::uint32_t partition) const override;
    broker::Member member(std::uint32_t host) const override {
        return setting_.topics.formed_with(broker::BrokerId{host + 1});
    }
    Duration largest_election_timeout() const override;

    // TopicControl, AdminControl
    const std::vector<std::uint32_t>& existing_partitions() const override { return all_; }
    bool administrate(const broker::AdminRequested& request) override;
    Reply reassign(const MoveOrder& order) override;

private:
    struct Partition {
        std::optional<std::uint32_t> leader;
        std::optional<std::uint32_t> last_leader;  // kept while the partition has none
        std::vector<std::uint32_t> replicas;       // ascending; empty until the metadata lists some
        bool has_vanished = false;
    };

    void look_at(std::uint32_t id, const PartitionMetadata& metadata);
    /// Asks each broker separately about the partitions that the last metadata has denied. Blocks.
    [[nodiscard]] std::vector<bool> denied_by_all(const std::stop_token& stop) const;

    Setting setting_;
    const LiveStage& stage_;
    const LiveHosts& hosts_;
    Observations& observations_;
    std::function<bool()> has_requests_;
    std::vector<Partition> partitions_;
    std::vector<std::uint32_t> all_;  // the partition ids
    std::uint64_t leader_changes_ = 0;
    std::optional<Poller<std::vector<PartitionMetadata>>> metadata_;
    std::optional<Poller<std::vector<bool>>> vanished_;
};

}  // namespace brokersim
