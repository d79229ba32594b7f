// Which replica an operator forces to lead a partition that has lost its majority.
#pragma once

#include "sim/faults/topic_control.h"
#include "sim/world/host.h"

#include <optional>

namespace brokersim {

/// The host with the most advanced log among those with every entry that a replica knows to be
/// committed, if all brokers serve and no replica leads or can win an election.
///
/// None if that host would lead a term up to `highest_led`: no replica remembers an earlier
/// forced election. The rules order histories by their terms, so they could not
/// judge such a run.
std::optional<ForcedOrder> choose_forced_leader(const Hosts& hosts, broker::PartitionId partition,
                                                broker::Term highest_led);

}  // namespace brokersim
