// Which replica an operator forces to lead a partition that has lost its majority.
#pragma once

#include "sim/faults/topic_control.h"
#include "sim/world/host.h"

#include <optional>

namespace brokersim {

/// Chooses the host with the most up-to-date log among those that hold every entry that any replica
/// knows to be committed. Returns nullopt unless all brokers serve and no replica leads or can win
/// an election.
///
/// Also returns nullopt if the forced term would be below `highest_led`, which happens when no
/// replica remembers an earlier forced election. The invariants order logs by their terms, so they
/// could not judge such a run.
std::optional<ForcedOrder> choose_forced_leader(const Hosts& hosts, broker::PartitionId partition,
                                                broker::Term highest_led);

}  // namespace brokersim
