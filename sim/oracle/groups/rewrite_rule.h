// Checks G3.dropped whenever a coordinator deletes the oldest records of its log: the records that
// remain still add up to its offsets, and hold a generation of each stable group.
//
// Otherwise the loss would show only after a change of coordinator, and only if no commit came
// first. The check is left out if the replica no longer has all those records in memory.
#pragma once

#include "broker_core/broker/node.h"
#include "sim/rules/violation.h"

#include <cstdint>

namespace brokersim {

void check_rewrite(std::uint32_t node, const broker::groups::Coordinator& coordinator,
                   const broker::Replica& replica, Violations& violations);

}  // namespace brokersim
