// The topics of a live run on a cluster that runs already.
#pragma once

#include "broker_core/broker/topics.h"

#include <string>
#include <vector>

namespace brokersim {

/// Creates them, and returns when every partition has a leader. Throws LiveError.
void create_topics(const std::string& cluster, const std::vector<broker::TopicConfig>& topics);
void delete_topics(const std::string& cluster, const std::vector<broker::TopicConfig>& topics);

/// The end offset of each partition of an existing topic. Throws LiveError if there is no topic of
/// that name, or if it holds a record.
std::vector<std::int64_t> ends_of_empty(const std::string& cluster, const std::string& topic);

}  // namespace brokersim
