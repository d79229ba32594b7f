// Reports a run that hangs within one step of the broker.
//
// The process cannot leave that step, and its heap may be in use, so a signal handler replaces it
// by a new process, whose option --hung says where the run hung.
#pragma once

#include "sim/harness/subject.h"
#include "sim/process/cpu_limit.h"
#include "sim/run/run.h"

#include <cstdint>
#include <string>
#include <vector>

namespace brokersim {

/// arguments: of this program, for a command that reports one seed; the seed and the place follow.
void prepare_hang_report(const std::vector<std::string>& arguments);
/// The seed that runs next.
void hang_report_seed(std::uint64_t seed);
/// For a command about a single run: the new process gets these arguments, and the place.
void prepare_hang_of_subject(const std::vector<std::string>& arguments);
/// An OnHang. Does not return.
void report_hang(const RunPlace& place);

/// run_once() for a command that repeats a run. However long the run takes, it is not cut off; but
/// if it hangs, that is reported. Requires prepare_hang_of_subject().
RunResult run_subject(const Subject& subject, const RunOptions& options);

}  // namespace brokersim
