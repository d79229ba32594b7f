// `replay --inevitable`: the event after which a run fails, whatever follows.
#pragma once

#include "reports/diagnosis/futures.h"
#include "sim/harness/subject.h"
#include "sim/process/exit_code.h"
#include "sim/process/stop_signal.h"
#include "sim/run.h"

#include <cstdint>

namespace brokersim {

/// The default number of futures (reruns with new random choices) per examined event.
inline constexpr std::uint64_t usual_futures = 40;

/// Searches for the event that makes the failure inevitable, with `runs` futures per examined
/// event. result: the subject's run, which fails.
reports::FutureCurve find_decision(const Subject& subject, const RunResult& result,
                                   std::uint64_t runs, const StopSignal& stop);

/// Prints the failure, how often it happens if everything after an event is drawn anew, for events
/// along the run, and the event at which that share rises most. runs: futures for each event.
/// Exit codes: ok; usage, if the run does not fail; interrupted or terminated, after printing what
/// is known.
ExitCode replay_inevitable(const Subject& subject, std::uint64_t runs);

}  // namespace brokersim
