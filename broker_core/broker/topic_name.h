// Kafka's rule for the names of topics.
#pragma once

#include "broker_core/broker/topics.h"

#include <algorithm>
#include <string_view>

namespace broker {

/// [a-zA-Z0-9._-], 1 to 249 characters, neither "." nor "..".
inline bool is_topic_name(std::string_view name) {
    constexpr std::size_t longest = 249;
    bool const legal = std::all_of(name.begin(), name.end(), [](char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
               c == '.' || c == '_' || c == '-';
    });
    return legal && !name.empty() && name.size() <= longest && name != "." && name != "..";
}

/// Whether no topic can ever have this name. Metadata, CreateTopics and DescribeConfigs then answer
/// INVALID_TOPIC_EXCEPTION; as in Kafka, other requests only find no such topic. The cluster's own
/// names are exempt: the first release accepted any, and a topic that is created again has a '#'.
inline bool is_invalid_topic(const Topics& topics, std::string_view name) {
    return !is_topic_name(name) && !topics.find(name, 0);
}

}  // namespace broker
