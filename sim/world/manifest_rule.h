// R27.unlisted: a replica serves only after the durable manifest lists its partition. Otherwise a
// copy of the directory that lacks the partition would pass for complete.
#pragma once

#include "sim/rules/violation.h"
#include "sim/world/host.h"

namespace brokersim {

/// Call it in the step in which the replica begins to serve.
void check_listed(const Host& host, const broker::Topics& topics, broker::PartitionId partition,
                  Violations& violations);

}  // namespace brokersim
