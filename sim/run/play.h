// play: one run from its scenario and seed to its verdict.
#pragma once

#include "sim/run.h"

#include <functional>

namespace brokersim {

/// The spill file in the options, else a new one from spill_runs_with(); nullptr if there is
/// neither.
std::shared_ptr<SpillFile> spill_file_for(const RunOptions& options);

/// Runs and judges, without a diagnosis of failures. observer: sees the run; nullptr: none. Uses
/// all options except `observer`, `diagnose`, `timeline` and `excerpt`.
RunResult play(const Scenario& scenario, std::uint64_t seed, const RunOptions& options,
               RunObserver* observer);

}  // namespace brokersim
