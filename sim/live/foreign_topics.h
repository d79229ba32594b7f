// Creates, deletes and inspects the topics of a live run on an existing cluster.
#pragma once

#include "broker_core/broker/topics.h"
#include "sim/live/kafka_access.h"

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace brokersim {

/// The Kafka topic settings that make a real topic behave like the simulated one. segment_bytes:
/// the scenario's wal.segment_bytes.
std::map<std::string, std::int64_t> kafka_settings(const broker::TopicConfig& topic,
                                                   std::uint64_t segment_bytes);

/// Creates the topics with kafka_settings(). Throws CommandError.
void create_topics(const KafkaAccess& cluster, const std::vector<broker::TopicConfig>& topics,
                   std::uint64_t segment_bytes);
/// Deletes the topics; one that is already gone counts as deleted. Throws CommandError.
void delete_topics(const KafkaAccess& cluster, const std::vector<broker::TopicConfig>& topics);

/// The end offset of each partition of an existing topic. Throws CommandError if there is no topic
/// of that name, or if it holds a record.
std::vector<std::int64_t> ends_of_empty(const KafkaAccess& cluster, const std::string& topic);

}  // namespace brokersim
