// Checks that a seed of a user's system gives the same run twice.
#pragma once

#include "sim/run.h"

namespace brokersim {

/// Plays the run of `result` again. If the two differ, the result fails with `nondeterminism`
/// alone, at the first event that differs. Requires RunResult::states.
void check_determinism(const Scenario& scenario, const RunOptions& options, RunResult& result);

}  // namespace brokersim
