// One topic as an operator names it: NAME[:PARTITIONS[:REPLICAS[:SETTING=VALUE]..]].
#pragma once

#include "broker_core/broker/topics.h"

#include <expected>
#include <string>
#include <string_view>

namespace broker::posix {

/// brokers: of the cluster. Without numbers a topic has one partition, and one replica per broker,
/// at most three. The settings have Kafka's names and units: min.insync.replicas, retention.bytes,
/// retention.ms. `replicas` lists the brokers of its partitions, and `zones` spreads them. The
/// error says what is allowed.
std::expected<TopicConfig, std::string> parse_topic(std::string_view text, std::uint32_t brokers);

/// The same topic in these words, with all its numbers. Retention is rounded up to milliseconds.
std::string topic_text(const TopicConfig& topic);

}  // namespace broker::posix
