// Slows a run down, for brokers whose timeouts are longer than those of simulated ones.
#pragma once

#include "scenarios/src/format/run_config.h"

namespace brokersim {

/// Multiplies by `factor` the start times and durations of faults and steps, the time between
/// messages, the producers' timeouts, the retention times and the length of the run phase. Message
/// counts and network latencies stay unchanged. Requires: factor >= 1.
void stretch(RunConfig& config, double factor);

}  // namespace brokersim
