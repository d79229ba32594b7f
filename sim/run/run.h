// The settings that hold for all runs of a process.
#pragma once

#include "sim/run.h"

#include <memory>

namespace brokersim {

/// From now on each run gets a spill file from `make`, such as TemporaryFile::make. Without this
/// call, long runs take three times the memory. Call it before any other thread starts a run. A run
/// with a spill file leaves its findings packed (reports::Judgement::packed).
using MakeSpillFile = std::shared_ptr<SpillFile> (*)();
void spill_runs_with(MakeSpillFile make);

/// For a program that has itself chosen the executable for each Scenario::plant: from now on
/// run_once() plays such scenarios. Call it before any other thread starts a run.
void trust_plants();

}  // namespace brokersim
