// InheritedTopics: how many topics the lost disks of this broker may have held.
//
// Later topics are fresh (broker/present_disk.h). The broker's own list is no proof, since an
// operator may have left a topic out. But topics are only appended, and a lost disk can have voted
// or stored for a peer only in a topic that this peer still lists. So the longest list of all
// brokers, at any time after the loss, is an upper bound. The broker records the first one that it
// learns. It misses a topic only if each broker that listed it has lost its disk and was then
// started without that topic.
#pragma once

#include "broker_core/broker/present_disk.h"
#include "broker_core/server/manifest.h"

#include <cstdint>
#include <optional>
#include <set>

namespace broker::server {

/// The first partition that no former disk of the broker has held. none_fresh: the directory is a
/// founding one, the bound is unknown, or no topic lies behind it.
PartitionId first_fresh(const Manifest& manifest, const Topics& topics);

/// Learns Manifest::inherited_topics on a disk that replaced a lost one.
class InheritedTopics {
public:
    InheritedTopics(const Manifest& manifest, const Topics& topics);

    /// topics: how many the broker lists; they do not contradict those of this one. Returns the
    /// bound, once, when the last broker is heard.
    std::optional<std::uint32_t> hear(BrokerId broker, std::size_t topics);

private:
    std::size_t longest_ = 0;
    std::set<BrokerId> unheard_;  // empty: there is nothing to learn
};

}  // namespace broker::server
