// Reductions of time: when a scenario ends, and when its faults fire.
#pragma once

#include "sim/run/candidate.h"

#include <optional>

namespace brokersim {

/// Ends the run phase soon after a violation, and drops the faults that fire later. Returns nothing
/// if it ends by then anyway.
std::optional<Scenario> ended_after(const Scenario& scenario, std::uint64_t seed, Time violation);
/// Tries that for the first violation of the best candidate.
void end_after_violation(Candidates& candidates);
/// Moves faults closer to the start and to each other.
void shorten_gaps(Candidates& candidates);
/// Shortens the warm-up, the run phase and the time for settling.
void reduce_time(Candidates& candidates);
/// Gives a cluster that stands still after a violation a short fixed time for settling, unless the
/// scenario sets one. That only speeds up attempts: a sound cluster may need longer.
void limit_settle_phase(Candidates& candidates);
/// Replaces triggers and roles by the times and brokers that they resolved to, where the failure
/// allows it.
void place_faults(Candidates& candidates);
/// Rounds the times of the plan as far as the failure allows, so that a reader sees which digits
/// matter.
void round_values(Candidates& candidates);

}  // namespace brokersim
