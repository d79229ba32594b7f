// Reductions of settings. They work on the keys of the file, so a new key needs no code here.
#pragma once

#include "sim/run/candidate.h"

#include <string>
#include <vector>

namespace brokersim {

/// Writes out each value that the seed draws once, and the knobs that a swarm gives it. The run
/// stays the same, and other seeds keep these values.
Scenario with_fixed_draws(const Scenario& scenario, std::uint64_t seed);

/// Resets every setting to its default that the failure does not need. Replaces each remaining
/// distribution by one of its values, if the failure allows that.
void reduce_settings(Candidates& candidates);

/// The settings that differ from their defaults, as `tuning.wal.segment_bytes = "4KiB"`. The sizes
/// of cluster and workload, and the faults, are not among them.
std::vector<std::string> unusual_settings(const Scenario& scenario);

}  // namespace brokersim
