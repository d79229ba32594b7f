// Placement of partitions and look-up by topic name.
#include "broker_core/broker/topics.h"

#include "broker_core/base/check.h"
#include "broker_core/base/hash.h"

#include <algorithm>
#include <bit>
#include <ranges>
#include <tuple>

namespace broker {
namespace {

/// A few names are compared faster than one is hashed.
std::size_t buckets_for(std::size_t topics) {
    constexpr std::size_t few = 8;
    return topics <= few ? 1 : std::bit_ceil(topics);
}

}  // namespace

std::vector<std::vector<BrokerId>> spread_over_zones(const std::vector<std::uint32_t>& zones,
                                                     std::uint32_t count) {
    std::vector<std::vector<BrokerId>> lists(zones.size());
    std::vector<std::uint32_t> held(zones.size());  // by broker: in how many lists it is
    for (std::uint32_t replica = 0; replica < count; ++replica) {
        for (std::uint32_t first = 0; first < lists.size(); ++first) {
            std::vector<BrokerId>& list = lists[first];
            // The next replica goes to the zone that has the fewest, and there to the idlest
            // broker.
            auto const cost = [&](std::uint32_t broker) {
                auto const is_beside = [&](BrokerId id) {
                    return zones[id.value() - 1] == zones[broker];
                };
                return std::tuple{std::ranges::contains(list, BrokerId{broker + 1}),
                                  std::ranges::count_if(list, is_beside), held[broker],
                                  (broker + zones.size() - first) % zones.size()};
            };
            std::uint32_t const chosen = std::ranges::min(
                std::views::iota(0U, static_cast<std::uint32_t>(zones.size())), {}, cost);
            list.emplace_back(chosen + 1);
            ++held[chosen];
        }
    }
    return lists;
}

std::string replicas_text(const TopicConfig& topic) {
    std::string text;
    for (const std::vector<BrokerId>& list : topic.replicas) {
        for (const BrokerId& id : list) {
            text += text.empty() ? "" : &id == list.data() ? "," : "+";
            text += std::to_string(id.value());
        }
    }
    return text;
}

Topics::Topics(std::vector<TopicConfig> topics, std::uint32_t brokers, std::vector<DiskUuid> disks,
               bool movable)
    : topics_{std::move(topics)},
      brokers_{brokers},
      disks_{std::move(disks)},
      by_name_(buckets_for(topics_.size())) {
    for (std::uint64_t disk = disks_.size() + 1; disk <= brokers; ++disk) {
        disks_.emplace_back(disk);
    }
    for (std::uint32_t topic = 0; topic < topics_.size(); ++topic) {
        const TopicConfig& config = topics_[topic];
        CHECK(config.partitions >= 1);
        CHECK(config.replication_factor >= 1);
        CHECK(config.replication_factor <= brokers);
        by_name_[bucket_of(config.name)].push_back(topic);
        first_.push_back(static_cast<std::uint32_t>(partitions_.size()));
        for (std::uint32_t index = 0; index < config.partitions; ++index) {
            auto const id = static_cast<std::uint32_t>(partitions_.size());
            PartitionInfo info{PartitionId{id}, topic, static_cast<std::int32_t>(index), {}, {}};
            for (std::uint32_t replica = 0; replica < config.replication_factor; ++replica) {
                info.replicas.push_back(
                    config.replicas.empty()
                        ? BrokerId{(id + replica) % brokers + 1}
                        : config.replicas[index % config.replicas.size()].at(replica));
            }
            info.first = info.replicas.front();
            std::sort(info.replicas.begin(), info.replicas.end());
            info.hosts = info.replicas;
            if (movable) {
                info.hosts.clear();
                for (std::uint32_t broker = 1; broker <= brokers; ++broker) {
                    info.hosts.emplace_back(broker);
                }
            }
            partitions_.push_back(std::move(info));
        }
    }
}

std::size_t Topics::bucket_of(std::string_view name) const {
    return by_name_.size() == 1 ? 0 : hash_bytes(as_bytes(name)) & (by_name_.size() - 1);
}

std::optional<PartitionId> Topics::find(std::string_view topic, std::int32_t index) const {
    for (std::uint32_t const i : by_name_[bucket_of(topic)]) {
        if (topics_[i].name != topic) {
            continue;
        }
        if (index < 0 || static_cast<std::uint32_t>(index) >= topics_[i].partitions) {
            return std::nullopt;
        }
        return PartitionId{first_[i] + static_cast<std::uint32_t>(index)};
    }
    return std::nullopt;
}

BrokerId Topics::preferred(PartitionId id, const std::vector<BrokerId>& voters) const {
    CHECK(!voters.empty());
    BrokerId const first = partition(id).first;
    auto const at = std::lower_bound(voters.begin(), voters.end(), first);
    if (at != voters.end() && *at == first) {
        return first;
    }
    // The brokers without a replica leave theirs to the voters in turn.
    auto const voters_before = static_cast<std::uint32_t>(at - voters.begin());
    std::uint32_t const others_before = first.value() - 1 - voters_before;
    return voters[(others_before + id.value() / brokers_) % voters.size()];
}

std::string Topics::label(PartitionId id) const {
    return topic_of(id).name + "/" + std::to_string(partition(id).index);
}

}  // namespace broker
