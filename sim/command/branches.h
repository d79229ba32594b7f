// `replay --branch-at`: how often a run fails if the random choices after an event differ.
#pragma once

#include "sim/harness/subject.h"
#include "sim/process/exit_code.h"

#include <cstdint>

namespace brokersim {

/// Repeats the run with another order of events and other latencies after `event`, and prints how
/// often it fails, and how. Exit codes: ok; usage, if the run ends before; interrupted or
/// terminated, after printing what is known.
ExitCode replay_branches(const Subject& subject, std::uint64_t event, std::uint64_t branches);

}  // namespace brokersim
