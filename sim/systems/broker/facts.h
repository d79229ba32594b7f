// Turns the facts of the broker's node into those of a system.
#pragma once

#include "broker_core/broker/node.h"
#include "sim/systems/system.h"

namespace plain_broker {

/// Call after each step of the node, before its messages leave.
void report_facts(const broker::Node& node, brokersim::sys::Machine& machine);

}  // namespace plain_broker
