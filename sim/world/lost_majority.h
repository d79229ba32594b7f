// Which replica an operator forces to lead a partition that has lost its majority.
#pragma once

#include "sim/world/host.h"

#include <cstdint>
#include <optional>

namespace brokersim {

/// The host with the most advanced log among those with every entry that a replica knows to be
/// committed, if all brokers serve and no replica leads or can win an election.
///
/// None if that host would lead a term up to `highest_led`: it has missed an earlier forced
/// election whose log is lost, too. The rules order histories by their terms, so they could not
/// judge such a run.
std::optional<std::uint32_t> choose_forced_leader(const Hosts& hosts, broker::PartitionId partition,
                                                  broker::Term highest_led);

}  // namespace brokersim
