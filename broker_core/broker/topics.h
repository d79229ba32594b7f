// The topics of a cluster, and the brokers that hold each partition.
#pragma once

#include "broker_core/base/ids.h"
#include "broker_core/base/time.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace broker {

struct TopicConfig {
    /// Limits that nothing reaches. Unlike 0, they override those of the broker, as -1 does in
    /// Kafka.
    static constexpr std::uint64_t unlimited_bytes = INT64_MAX;
    static constexpr Duration unlimited_time{INT64_MAX / 1'000'000 * 1'000'000};

    std::string name;
    std::uint32_t partitions = 1;
    std::uint32_t replication_factor = 1;
    std::uint32_t min_insync_replicas = 0;  // 0: off
    std::uint64_t retention_bytes = 0;      // of record batches, per partition; 0: no limit
    Duration retention_time{};              // by the largest timestamp of each batch; 0: no limit
    /// An administrator may create it later; it does not exist when the cluster is formed.
    bool created_later = false;
    /// The offset of the first record in every partition, for copies of topics that keep their
    /// offsets. It must not change while the topic exists.
    Offset first_offset;
    /// The first replicas of its partitions, each list with the preferred leader in front. The
    /// partitions take the lists in turn. Empty: round robin over all brokers.
    std::vector<std::vector<BrokerId>> replicas = {};
};

/// Lists of `count` replicas for TopicConfig::replicas, as evenly over the zones as their sizes
/// allow, and with each broker in front of one (KIP-36). zones: one for each broker.
std::vector<std::vector<BrokerId>> spread_over_zones(const std::vector<std::uint32_t>& zones,
                                                     std::uint32_t count);
/// "1+2,2+3"; empty without lists.
std::string replicas_text(const TopicConfig& topic);

/// One partition of a topic. Ids are dense over all topics, in order.
struct PartitionInfo {
    PartitionId id;
    std::uint32_t topic = 0;         // index into topics()
    std::int32_t index = 0;          // within its topic
    std::vector<BrokerId> replicas;  // ascending; the voters at the creation of the topic
    /// The brokers that hold a replica, or get one when a change of members adds them; ascending.
    std::vector<BrokerId> hosts;
    BrokerId first = {};  // of `replicas`: the preferred leader
};

/// Every topic that exists, existed or may be created during the lifetime of a cluster; clients
/// create none. Each broker knows which of them exist only for the partitions that it holds
/// (partition_lifecycle.h). A topic that is created again gets a name and partition ids of its own,
/// so that no message in flight to the old topic can reach the new one (KIP-516).
class Topics {
public:
    /// Places replicas on brokers 1..brokers. Requires for every topic at least one partition,
    /// 1 <= replication_factor <= brokers, and as many different brokers in each of its lists.
    /// disks: the disks that the cluster was formed with, by broker; empty: disk n for broker n.
    /// movable: every broker may become a replica of every partition.
    Topics(std::vector<TopicConfig> topics, std::uint32_t brokers, std::vector<DiskUuid> disks = {},
           bool movable = false);

    [[nodiscard]] const std::vector<TopicConfig>& topics() const { return topics_; }
    [[nodiscard]] const std::vector<PartitionInfo>& partitions() const { return partitions_; }
    [[nodiscard]] const PartitionInfo& partition(PartitionId id) const {
        return partitions_[id.value()];
    }
    [[nodiscard]] const TopicConfig& topic_of(PartitionId id) const {
        return topics_[partition(id).topic];
    }
    [[nodiscard]] std::optional<PartitionId> find(std::string_view topic, std::int32_t index) const;
    /// Requires an element of topics(). The other partitions of the topic have the next ids.
    [[nodiscard]] PartitionId first_of(const TopicConfig& topic) const {
        return PartitionId{first_[static_cast<std::size_t>(&topic - topics_.data())]};
    }
    /// Which of its voters, ascending, should lead a partition: the first one of its creation, as
    /// long as that one votes. Even over the brokers, and over those to which all partitions of a
    /// topic have moved.
    [[nodiscard]] BrokerId preferred(PartitionId id, const std::vector<BrokerId>& voters) const;
    /// "orders/0", as scenarios and reports name it.
    [[nodiscard]] std::string label(PartitionId id) const;
    [[nodiscard]] std::uint32_t brokers() const { return brokers_; }
    /// The broker as it was when the cluster was formed.
    [[nodiscard]] Member formed_with(BrokerId broker) const {
        return Member{broker, disks_[broker.value() - 1]};
    }

private:
    [[nodiscard]] std::size_t bucket_of(std::string_view name) const;

    std::vector<TopicConfig> topics_;
    std::vector<PartitionInfo> partitions_;
    std::vector<std::uint32_t> first_;  // first partition id of each topic
    std::uint32_t brokers_;
    std::vector<DiskUuid> disks_;                      // by broker - 1
    std::vector<std::vector<std::uint32_t>> by_name_;  // hash table of indexes into topics_
};

}  // namespace broker
