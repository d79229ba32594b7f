// Waits for the topic list of every broker.
#include "broker_core/server/inherited_topics.h"

#include <algorithm>

namespace broker::server {

PartitionId first_fresh(const Manifest& manifest, const Topics& topics) {
    std::uint32_t const inherited = manifest.inherited_topics;
    return inherited == 0 || inherited >= topics.topics().size()
               ? none_fresh
               : topics.first_of(topics.topics()[inherited]);
}

InheritedTopics::InheritedTopics(const Manifest& manifest, const Topics& topics) {
    bool const is_founding =
        manifest.identity.disk == topics.formed_with(manifest.identity.node).disk;
    if (is_founding || manifest.inherited_topics > 0) {
        return;
    }
    for (std::uint32_t id = 1; id <= topics.brokers(); ++id) {
        unheard_.emplace(id);
    }
}

std::optional<std::uint32_t> InheritedTopics::hear(BrokerId broker, std::size_t topics) {
    if (unheard_.empty()) {
        return std::nullopt;
    }
    unheard_.erase(broker);
    longest_ = std::max(longest_, topics);
    return unheard_.empty() ? std::optional{static_cast<std::uint32_t>(longest_)} : std::nullopt;
}

}  // namespace broker::server
