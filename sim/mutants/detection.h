// `brokersim mutants run --search` and `--runs`: the processor time until a search finds each bug.
#pragma once

#include "sim/mutants/mutants_command.h"
#include "sim/mutants/patch_file.h"

#include <vector>

namespace brokersim {

/// Prints a line for each bug. Exit codes: as run_mutants(); a bug survives if no campaign finds
/// it.
ExitCode measure_detection(const std::vector<PatchFile>& patches, const MutantsCommand& command);

}  // namespace brokersim
