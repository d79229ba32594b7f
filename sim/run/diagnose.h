// Diagnosis of a failed run: which message it is about, and why it failed.
#pragma once

#include "sim/run.h"
#include "sim/run/log_recorder.h"

namespace brokersim {

/// Plays a run, and writes its story, or the excerpt that the options ask for, to `timeline`. The
/// story says which faults were effective, and where rules were violated.
RunResult play_observed(const Scenario& scenario, std::uint64_t seed, const RunOptions& options,
                        LogDetail detail, reports::Timeline& timeline);
/// Plays the failed run again, observed. Returns its story; of a long run, an excerpt. Sets
/// the event of each violation that has only a time.
reports::Timeline observe(const Scenario& scenario, const RunOptions& options, RunResult& result);

/// The group of its signature (reports::group_of), which takes no further run.
std::string group_of_failure(const Scenario& scenario, const reports::Timeline& timeline,
                             const RunResult& result);
/// Sets the signature, and the diagnosis that explains it to people. The signature names the kind
/// of fault that the failure needs. That is tested by playing the run without this kind, because
/// one fault can often replace another.
void diagnose(const Scenario& scenario, const RunOptions& options, reports::Timeline& timeline,
              RunResult& result);

}  // namespace brokersim
