// The topics of a live run on a cluster that runs already.
#pragma once

#include "broker_core/broker/topics.h"

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace brokersim {

/// The settings with which a Kafka topic behaves as this one does in a simulated run.
/// segment_bytes: of the scenario's logs.
std::map<std::string, std::int64_t> kafka_settings(const broker::TopicConfig& topic,
                                                   std::uint64_t segment_bytes);

/// Creates them with those settings. Throws LiveError.
void create_topics(const std::string& cluster, const std::vector<broker::TopicConfig>& topics,
                   std::uint64_t segment_bytes);
/// A topic that is gone already counts as deleted. Throws LiveError.
void delete_topics(const std::string& cluster, const std::vector<broker::TopicConfig>& topics);

/// The end offset of each partition of an existing topic. Throws LiveError if there is no topic of
/// that name, or if it holds a record.
std::vector<std::int64_t> ends_of_empty(const std::string& cluster, const std::string& topic);

}  // namespace brokersim
