// Repeats a recorded run in a process of its own, for runs that crash their process or hang.
#pragma once

#include "reports/results/results.h"
#include "sim/process/watched_process.h"

#include <cstdint>
#include <expected>
#include <string>

namespace brokersim {

/// The seed result (an L5 failure) of a run that hangs in this event.
reports::SeedResult hung_seed(const Hang& hang);

/// Runs the bundle at `path` with `executable`, for at most `limit_ns`. If the process dies, the
/// run failed with CRASH; if it exceeds the limit, the run failed with L5. Both have no trace hash.
/// Errors: why the machine could not run it.
std::expected<reports::SeedResult, std::string> run_alone(const std::string& executable,
                                                          const std::string& path,
                                                          std::int64_t limit_ns);

}  // namespace brokersim
