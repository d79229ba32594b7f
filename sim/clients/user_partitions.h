// Tells the partitions that hold users' records from the one that holds committed offsets.
#pragma once

#include "broker_core/broker/topics.h"
#include "broker_core/groups/offset_table.h"

namespace brokersim {

/// No client writes or reads such a partition, and the history has no records of it.
[[nodiscard]] inline bool is_internal(const broker::TopicConfig& topic) {
    return topic.name == broker::groups::offsets_topic;
}

/// Whether clients use the topic from the start of the run.
[[nodiscard]] inline bool is_used_from_start(const broker::TopicConfig& topic) {
    return !topic.created_later && !is_internal(topic);
}

}  // namespace brokersim
