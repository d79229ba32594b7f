// Composes the responses to metadata requests.
#include "broker_core/broker/metadata.h"

#include "broker_core/broker/topic_name.h"

#include <fmt/compile.h>

#include <algorithm>
#include <set>
#include <span>

namespace broker {
namespace {

/// Kafka lists live brokers only, and some clients fail unless they reach all that are listed. A
/// broker that reaches no majority may be cut off itself, and its clients must not forget the
/// others.
std::vector<BrokerId> dead_brokers(const Network& network, std::uint32_t brokers) {
    std::vector<BrokerId> dead;
    for (std::uint32_t number = 1; number <= brokers; ++number) {
        if (network.is_unreachable(BrokerId{number})) {
            dead.emplace_back(number);
        }
    }
    return 2 * dead.size() < brokers ? dead : std::vector<BrokerId>{};
}

}  // namespace

void Metadata::serve_due(Time now) {
    while (connections_.has_due()) {
        Connections::DueSlot const due = connections_.take_due();
        if (const Slot* const slot = connections_.find(due.connection, due.slot)) {
            connections_.answer(due.connection, due.slot, response_frame(now, *slot));
        }
    }
}

Bytes Metadata::response_frame(Time now, const Slot& slot) const {
    using protocol::KafkaError;
    Result<protocol::MetadataRequest> const metadata =
        protocol::decode<protocol::MetadataRequest>(slot.frame, slot.api_version);
    protocol::MetadataResponse response;
    std::vector<BrokerId> omitted = dead_brokers(env_.network, env_.topics.brokers());
    std::string const cluster = fmt::format(FMT_COMPILE("{:016x}"), env_.cluster.value());
    response.cluster_id = cluster;
    // Clients send administrative requests to the controller, and every broker carries those out.
    // This one is alive; of another one, that would be known an election timeout late.
    response.controller_id = static_cast<std::int32_t>(env_.self.value());

    auto const describe = [&](std::string_view name, const TopicConfig* known) {
        protocol::MetadataTopic& topic = response.topics.add();
        topic.name = name;
        if (known == nullptr) {
            topic.error = is_invalid_topic(env_.topics, name)
                              ? KafkaError::invalid_topic
                              : KafkaError::unknown_topic_or_partition;
            return;
        }
        PartitionId const first = env_.topics.first_of(*known);
        topic.is_internal = first == env_.offsets_partition;
        std::span const partitions = topic.partitions.start_with(known->partitions);
        for (std::uint32_t i = 0; i < partitions.size(); ++i) {
            PartitionId const id = first + i;
            const PartitionInfo& info = env_.topics.partition(id);
            protocol::MetadataPartition& partition = partitions[i];
            partition.index = info.index;
            Leadership leadership = peers_.leaders.leadership_of(id, now);
            for (BrokerId const voter : peers_.in_sync.replicas_of(id, leadership, now)) {
                partition.isr_nodes.push_back(static_cast<std::int32_t>(voter.value()));
            }
            // As in Kafka, the preferred replica comes first.
            std::vector<BrokerId>& replicas = leadership.voters;
            if (!replicas.empty()) {
                auto const preferred = std::find(replicas.begin(), replicas.end(),
                                                 env_.topics.preferred(id, replicas));
                std::rotate(replicas.begin(), preferred, preferred + 1);
            }
            for (BrokerId const voter : replicas) {
                partition.replica_nodes.push_back(static_cast<std::int32_t>(voter.value()));
            }
            if (leadership.leader == BrokerId{}) {
                partition.error = KafkaError::leader_not_available;
            } else {
                partition.leader_id = static_cast<std::int32_t>(leadership.leader.value());
                std::erase(omitted, leadership.leader);
            }
        }
    };
    bool const lists_all =
        !metadata->topics || (slot.api_version == 0 && metadata->topics->empty());
    response.topics.reserve(lists_all ? env_.topics.topics().size() : metadata->topics->size());
    if (lists_all) {
        for (const TopicConfig& topic : env_.topics.topics()) {
            if (peers_.leaders.exists(topic, now)) {
                describe(topic.name, &topic);
            }
        }
    } else {
        std::set<std::string_view> answered;  // a request must not multiply the partitions
        for (std::string_view const name : *metadata->topics) {
            // Most requests name one topic, and need no allocation for the set.
            if (metadata->topics->size() == 1 || answered.insert(name).second) {
                describe(name, peers_.leaders.existing_topic(name, now));
            }
        }
    }
    response.brokers.reserve(env_.topics.brokers());
    for (std::uint32_t broker = 1; broker <= env_.topics.brokers(); ++broker) {
        if (std::ranges::find(omitted, BrokerId{broker}) == omitted.end()) {
            protocol::MetadataBroker& entry = response.brokers.add();
            entry.node_id = static_cast<std::int32_t>(broker);
            entry.host = env_.config.brokers[broker - 1].host;
            entry.port = env_.config.brokers[broker - 1].port;
        }
    }
    return frame_of({.api_version = slot.api_version, .correlation_id = slot.correlation_id},
                    response);
}

}  // namespace broker
