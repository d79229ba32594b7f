// How often a run fails if the random choices after an event differ: `replay --branch-at`, and
// `--inevitable` of `replay` and `report`.
#pragma once

#include "reports/diagnosis/futures.h"
#include "sim/findings/subject.h"
#include "sim/process/stop_signal.h"

#include <cstdint>

namespace brokersim {

/// The default number of futures (reruns with new random choices) per examined event.
inline constexpr std::uint64_t usual_futures = 40;

/// Searches for the event that makes the failure inevitable, with `runs` futures per examined
/// event. result: the subject's run, which fails.
reports::FutureCurve find_decision(const Subject& subject, const RunResult& result,
                                   std::uint64_t runs, const StopSignal& stop);

// After a signal, these two print what is known.
/// Prints the failure, how often it happens if everything after an event is drawn anew, for events
/// along the run, and the event at which that share rises most.
ExitCode replay_inevitable(const Subject& subject, std::uint64_t runs);
/// Repeats the run with another order of events and other latencies after `event`, and prints how
/// often it fails, and how.
ExitCode replay_branches(const Subject& subject, std::uint64_t event, std::uint64_t branches);

}  // namespace brokersim
