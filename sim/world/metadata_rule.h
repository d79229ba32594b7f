// L3 for metadata: in a settled cluster, every broker gives clients correct partition metadata.
//
// A client may ask any broker, also one without a replica, and tools wait until all replicas are in
// sync and no reassignment is listed. Simulated clients try other brokers, so no other rule
// notices.
#pragma once

#include "sim/world/host.h"
#include "sim/world/outcome.h"

#include <cstdint>
#include <optional>

namespace brokersim {

/// For how many election timeouts a broker may still serve metadata from outdated notices of its
/// peers.
inline constexpr std::int64_t notices_converge_in = 24;

/// The first wrong metadata of a healed broker, if any. Requires that all replicas of the partition
/// have caught up with the leader.
std::optional<Stuck> wrong_metadata(const Hosts& hosts, const Host& leader,
                                    broker::PartitionId partition, const broker::Topics& topics,
                                    Time now);

}  // namespace brokersim
