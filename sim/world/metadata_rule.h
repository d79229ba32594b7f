// L3 for metadata: in a settled cluster, every broker gives clients correct partition metadata.
//
// A client may ask any broker, also one without a replica, and tools wait until all replicas are in
// sync and no reassignment is listed. Simulated clients try other brokers, so no other rule
// notices.
#pragma once

#include "sim/world/host.h"

#include <cstdint>
#include <string>

namespace brokersim {

/// For how many election timeouts a broker may still serve metadata from outdated notices of its
/// peers.
inline constexpr std::int64_t notices_converge_in = 24;

/// Describes the first wrong metadata of a healed broker; empty if there is none. Requires that all
/// replicas of the partition have caught up with the leader.
std::string wrong_metadata(const Hosts& hosts, const Host& leader, broker::PartitionId partition,
                           Time now);

}  // namespace brokersim
