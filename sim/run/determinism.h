// Checks that a seed of a user's system gives the same run twice.
#pragma once

#include "sim/run/run.h"

namespace brokersim {

/// Plays the run of `result` again, and makes it void if the two differ. The reason names the first
/// event that differs, and the likely causes. Requires RunResult::states.
void check_determinism(const Scenario& scenario, const RunOptions& options, RunResult& result);

}  // namespace brokersim
