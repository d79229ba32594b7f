// Which names topics may have.
#pragma once

#include "broker_core/broker/topics.h"

#include <optional>
#include <string>
#include <vector>

namespace broker::posix {

/// Why the list is refused; nullopt: it is not. A topic that the data directory holds already keeps
/// its name, whatever it is.
std::optional<std::string> wrong_topic_name(const std::vector<TopicConfig>& topics,
                                            const std::string& directory);

}  // namespace broker::posix
