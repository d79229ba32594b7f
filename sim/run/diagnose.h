// diagnose: which message a failed run is about, and why it failed.
#pragma once

#include "sim/run/run.h"

namespace brokersim {

/// Plays a run, and writes the story that a signature needs to `timeline`.
RunResult play_observed(const Scenario& scenario, std::uint64_t seed, const RunOptions& options,
                        reports::Timeline& timeline);
/// Plays the failed run again, observed. Returns its story; the faults in it say whether they were
/// effective.
reports::Timeline observe(const Scenario& scenario, std::uint64_t seed, const RunOptions& options,
                          const RunResult& result);
/// Marks the faults of a story that were effective in the run.
void mark_effective(const RunResult& result, reports::Timeline& timeline);
/// Adds the violated rules to a story, each at the event in which it fired.
void mark_violations(const RunResult& result, reports::Timeline& timeline);

/// Sets the signature of the result. It names the kind of fault that the failure needs. That is
/// tested by playing the run without this kind, because one fault can often replace another.
void find_signature(const Scenario& scenario, std::uint64_t seed, const RunOptions& options,
                    const reports::Timeline& timeline, RunResult& result);
/// Sets the signature, and the diagnosis that explains it to people.
void diagnose(const Scenario& scenario, std::uint64_t seed, const RunOptions& options,
              reports::Timeline& timeline, RunResult& result);

}  // namespace brokersim
