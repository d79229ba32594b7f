// A worker of a campaign: a process that runs seeds on request, over a pipe.
//
// For each line "run CAMPAIGN_SEED FIRST_K COUNT PATH" it answers, per seed, "@ K" before the run
// and one seed line (results.h) after it; then "done", after the last seed or after the first one
// that found the planted bug. "listed LIST_K" in place of "run" plays the seeds that the file lists
// as the numbers from LIST_K on. "measure" does the same as "run", but with the bug of this
// executable (or none) instead of the one that the file plants, and without signatures. "bundle
// PATH" repeats the run of a bundle and answers its seed line. "source" answers the identity of the
// sources. "limit NS" sets the processor time of each run that follows: at its end a run is cut
// off, and "! PLACE" (harness/cpu_limit.h) tells that the broker does not end a step. A worker
// keeps no other state: if it is killed, only the current seed is lost, and the driver knows which
// one.
#pragma once

#include "sim/process/exit_code.h"
#include "sim/process/worker_count.h"

#include <cstdint>

namespace brokersim {

struct WorkerCommand {
    std::uint64_t memory_mib = default_worker_mib;  // of address space; 0: no limit
};
/// Runs until its input ends. Exit code 75 if out of memory.
ExitCode worker_command(const WorkerCommand& command);

}  // namespace brokersim
