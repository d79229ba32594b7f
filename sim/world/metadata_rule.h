// L3 for metadata: in a settled cluster, every broker tells clients the truth about a partition.
//
// A client may ask any broker, also one without a replica, and tools wait until all replicas are in
// sync and no reassignment is listed. Simulated clients try other brokers, so no other rule
// notices.
#pragma once

#include "sim/world/host.h"

#include <cstdint>
#include <string>

namespace brokersim {

/// In election timeouts: how long a broker may believe outdated notices.
inline constexpr std::int64_t notices_converge_in = 24;

/// Describes the first wrong statement of a healed broker; empty: there is none. Requires that the
/// replicas of the partition equal that of its leader.
std::string wrong_metadata(const Hosts& hosts, const Host& leader, broker::PartitionId partition,
                           Time now);

}  // namespace brokersim
