// The Raft state of every replica as a table, for a cluster that makes no progress.
#pragma once

#include "reports/terms/exhibit.h"
#include "sim/world/host.h"

#include <optional>

namespace brokersim {

/// partition: if absent, the table has the first few partitions that some broker serves.
reports::Exhibit replica_table(const Hosts& hosts, const broker::Topics& topics,
                               std::optional<broker::PartitionId> partition);

}  // namespace brokersim
