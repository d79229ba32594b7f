// Reductions of time: when a scenario ends, and when its faults fire.
#pragma once

#include "sim/run/candidate.h"

#include <optional>

namespace brokersim {

/// Returns the scenario with its run phase ending soon after `violation`, and without the faults
/// that fire later. Empty if the run phase ends by then anyway.
std::optional<Scenario> ended_after(const Scenario& scenario, std::uint64_t seed, Time violation);
/// Tries ended_after() with the first violation of the best candidate.
void end_after_violation(Candidates& candidates);
/// Moves faults closer to the start and to each other.
void shorten_gaps(Candidates& candidates);
/// Shortens the warm-up, the run phase and the time for settling.
void reduce_time(Candidates& candidates);
/// Sets a short fixed settle phase if the cluster gets stuck after a violation, unless the scenario
/// sets one. This only speeds up attempts and is undone later: a correct cluster may need longer.
void limit_settle_phase(Candidates& candidates);
/// Replaces triggers and roles by the times and brokers that they resolved to, where the failure
/// allows it.
void place_faults(Candidates& candidates);
/// Rounds the times of the plan as far as the failure allows, so that a reader sees which digits
/// matter.
void round_values(Candidates& candidates);

}  // namespace brokersim
