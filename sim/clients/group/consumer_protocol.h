// Kafka's consumer protocol: the subscriptions and assignments that members exchange through the
// coordinator, which does not read them.
//
//   subscription := int16 2, [STRING topic], BYTES user data, partitions owned, int32 generation
//   assignment   := int16 2, partitions, BYTES user data
//   partitions   := [STRING topic, [int32 index]]
//
// Source: Kafka's ConsumerProtocolSubscription and ConsumerProtocolAssignment; KIP-429, KIP-792.
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/broker/topics.h"

#include <cstdint>
#include <set>
#include <string>

namespace brokersim {

/// Partition ids of the run.
using PartitionSet = std::set<std::uint32_t>;

struct Subscription {
    std::set<std::string> topics;
    PartitionSet owned;
    std::int32_t generation = -1;  // the last one that the member has joined
};

[[nodiscard]] broker::Bytes encode_subscription(const Subscription& subscription,
                                                const broker::Topics& topics);
[[nodiscard]] broker::Bytes encode_assignment(const PartitionSet& partitions,
                                              const broker::Topics& topics);
/// Both decoders return an empty result for bytes that are empty or malformed.
[[nodiscard]] Subscription decode_subscription(broker::ByteSpan bytes,
                                               const broker::Topics& topics);
[[nodiscard]] PartitionSet decode_assignment(broker::ByteSpan bytes, const broker::Topics& topics);

/// The names of the topics that members subscribe to.
[[nodiscard]] std::set<std::string> subscribed_topics(const broker::Topics& topics);
/// The partitions of those of the named topics that the cluster was formed with.
[[nodiscard]] PartitionSet partitions_of(const std::set<std::string>& names,
                                         const broker::Topics& topics);

/// Adds one entry per partition to the topics of a request. `entry` receives the partition's id and
/// its index within the topic.
template <class TopicList, class Entry>
void add_by_topic(TopicList& list, const PartitionSet& partitions, const broker::Topics& topics,
                  Entry entry) {
    for (std::uint32_t const partition : partitions) {
        const broker::PartitionInfo& info = topics.partition(broker::PartitionId{partition});
        const std::string& name = topics.topics()[info.topic].name;
        if (list.empty() || list[list.size() - 1].name != name) {
            list.add().name = name;
        }
        list[list.size() - 1].partitions.push_back(entry(partition, info.index));
    }
}

}  // namespace brokersim
