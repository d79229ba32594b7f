// Adapts the brokers, topics, fault targets and message rates of a run to the cluster.
#include "sim/live/cluster_fit.h"

#include "broker_core/base/hash.h"

#include <fmt/core.h>

#include <algorithm>
#include <chrono>
#include <optional>

namespace brokersim {
namespace {

/// Replaces the run's topics by the user's one topic. Partition numbers in targets wrap around.
void fit_to_topic(RunConfig& config, const std::string& name, std::uint32_t partitions) {
    config.topics.resize(1);
    config.topics.front().name = name;
    config.topics.front().partitions = partitions;
    // The real topic's min.insync.replicas is unknown; with 0, it excuses no refused write.
    config.topics.front().min_insync_replicas = 0;
    auto const fit = [partitions](std::optional<Target>& target) {
        if (target) {
            target->partition %= partitions;
        }
    };
    for (Element& element : config.plan) {
        element.target.partition %= partitions;
        fit(element.trigger.target);
    }
    for (StepConfig& step : config.steps) {
        fit(step.trigger.target);
        fit(step.via);
    }
}

}  // namespace

void fit_to_cluster(RunConfig& config, const ClusterShape& cluster) {
    std::uint32_t const brokers = cluster.brokers;
    for (Zone& zone : config.zones) {  // clients have no place in a real cluster
        std::erase_if(zone.members, [&](std::uint32_t member) {
            return member >= std::min(brokers, config.brokers);
        });
    }
    config.brokers = brokers;
    if (config.offsets_partition) {  // the cluster has a topic of its own for offsets
        std::erase_if(config.topics, [](const broker::TopicConfig& topic) {
            return topic.name == offsets_topic_name;
        });
    }
    // Mix the time into the run id: topics of an earlier run with this seed may still exist.
    auto const now = std::chrono::system_clock::now().time_since_epoch().count();
    config.run_id = broker::fold64(config.run_id, static_cast<std::uint64_t>(now));
    config.starts.clear();
    for (std::uint32_t broker = 1; broker <= brokers; ++broker) {
        config.starts.push_back(NodeStart{broker, Duration{}});
    }
    for (broker::TopicConfig& topic : config.topics) {
        topic.replication_factor = std::min(topic.replication_factor, brokers);
        topic.min_insync_replicas = std::min(topic.min_insync_replicas, topic.replication_factor);
        topic.name = fmt::format("brokersim-{:016x}-{}", config.run_id, topic.name);
    }
    if (!cluster.topic.empty()) {
        fit_to_topic(config, cluster.topic, cluster.topic_partitions);
    }
    constexpr std::int64_t second = 1'000'000'000;
    Duration const shortest{second / static_cast<std::int64_t>(cluster.rate)};
    for (StepConfig& step : config.steps) {
        step.interval = std::max(step.interval, shortest);
    }
}

}  // namespace brokersim
