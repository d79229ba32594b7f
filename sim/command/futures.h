// How often a run fails if the random choices after an event differ: `--inevitable` of `replay` and
// `report`.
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

/// Prints the failure, how often it happens if everything after an event is drawn anew, for events
/// along the run, and the event at which that share rises most. After a signal, prints what is
/// known.
ExitCode replay_inevitable(const Subject& subject, std::uint64_t runs);

}  // namespace brokersim
