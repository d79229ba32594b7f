// Reads a metadata response.
#include "sim/live/topic_metadata.h"

#include <span>

namespace brokersim {
namespace {

template <class T>
std::span<const T> listed(const T* first, int count) {
    return {first, static_cast<std::size_t>(count)};
}

PartitionMetadata metadata_of(const rd_kafka_metadata_partition& partition) {
    if (partition.err != RD_KAFKA_RESP_ERR_NO_ERROR &&
        partition.err != RD_KAFKA_RESP_ERR_REPLICA_NOT_AVAILABLE) {
        return {};
    }
    auto const replicas = listed(partition.replicas, partition.replica_cnt);
    return {partition.leader, {replicas.begin(), replicas.end()}};
}

}  // namespace

TopicMetadata::TopicMetadata(const broker::Topics& topics, const std::string& addresses)
    : topics_{topics},
      client_{connect_kafka(
          RD_KAFKA_PRODUCER, addresses, "brokersim-watch",
          // Shorten the timeouts: by default, an unresponsive broker blocks the connection for a
          // minute.
          {{"socket.timeout.ms", "2000"}, {"api.version.request.timeout.ms", "2000"}})},
      handles_{topics_of(client_.get(), topics)} {}

std::optional<std::vector<PartitionMetadata>> TopicMetadata::ask(int timeout_ms) const {
    const struct rd_kafka_metadata* answer = nullptr;
    if (rd_kafka_metadata(client_.get(), 0, nullptr, &answer, timeout_ms) !=
        RD_KAFKA_RESP_ERR_NO_ERROR) {
        return std::nullopt;
    }
    std::vector<PartitionMetadata> found(topics_.partitions().size());
    for (const rd_kafka_metadata_topic& topic : listed(answer->topics, answer->topic_cnt)) {
        std::optional<broker::PartitionId> const first = topics_.find(topic.topic, 0);
        if (!first) {
            continue;
        }
        // Until a Kafka broker hears from its controller, it lists neither brokers nor topics.
        bool const is_complete =
            answer->broker_cnt > 0 && (topic.err == RD_KAFKA_RESP_ERR_NO_ERROR ||
                                       topic.err == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART);
        for (std::uint32_t i = 0; i < topics_.topic_of(*first).partitions; ++i) {
            found[first->value() + i].is_denied = is_complete;
        }
        for (const auto& partition : listed(topic.partitions, topic.partition_cnt)) {
            if (auto const id = topics_.find(topic.topic, partition.id)) {
                found[id->value()] = metadata_of(partition);
            }
        }
    }
    rd_kafka_metadata_destroy(answer);
    return found;
}

}  // namespace brokersim
