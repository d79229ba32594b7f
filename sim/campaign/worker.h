// A worker of a campaign: a process that runs seeds on request, over a pipe.
//
//   run SEED FIRST_K COUNT PATH   per seed "@ K", then its seed line (results.h); at the end
//   "done".
//                                 Stops early at the first seed that finds the planted bug
//   listed LIST_K SEED ...        as "run", but seed LIST_K + N is the N-th that the file lists
//   measure SEED ...              as "run", but with the bug of this executable (or none) in place
//                                 of the one that the file plants, and without a diagnosis
//   search K SEED PATH            one run, whose own seed is SEED; answers its seed line
//   try K SEED PATH               as "search", but with the bug and the checks of "measure"
//   bundle PATH                   repeats the run of a bundle; answers its seed line
//   limit NS                      sets the CPU time after which each later run is cut off
//
// brokersim-search precedes each seed line with the run's feedback (sim/search/feedback.h).
// Elsewhere SEED is the campaign's seed. If a worker is killed, only the current seed is lost, and
// the driver knows which one. The driver's side is sim/process/worker_process.h.
#pragma once

#include "sim/process/exit_code.h"
#include "sim/process/worker_count.h"

#include <cstdint>

namespace brokersim {

struct WorkerCommand {
    std::uint64_t memory_mib = default_worker_mib;  // address space limit; 0: none
};
/// Runs until its input ends. Exit code 75 if out of memory.
ExitCode worker_command(const WorkerCommand& command);

}  // namespace brokersim
