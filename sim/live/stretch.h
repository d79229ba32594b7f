// Slows a run down, for brokers whose timeouts are longer than those of simulated ones.
#pragma once

#include "scenarios/src/draw/run_config.h"

namespace brokersim {

/// Multiplies when faults and steps begin, how long they last, the time between messages, the
/// producers' timeouts, the retention times and the length of the run phase. The numbers of
/// messages and the latencies of the network stay. Requires: factor >= 1.
void stretch(RunConfig& config, double factor);

}  // namespace brokersim
