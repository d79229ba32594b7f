// The final read of a partition that no client can read, taken directly from the disks.
#pragma once

#include "sim/world/cluster.h"

namespace brokersim {

/// Records the final read of a partition whose standstill is excused, marked as the oracle's
/// reading.
void drain_from_disks(const Setting& setting, RunChecks& checks, const Hosts& hosts,
                      broker::PartitionId partition);

}  // namespace brokersim
