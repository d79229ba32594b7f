// Shares numbered tasks among forked processes, as many as the machine fits (worker_count.h).
//
// A task sees a copy of the caller's memory, and its side effects are lost. The results do not
// depend on the number of processes.
#pragma once

#include "sim/engine/run_watch.h"
#include "sim/process/stop_signal.h"

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

// The answers that stand for a run that hangs, and for a run that crashes its process.
inline constexpr std::string_view hung_answer = "L5";
inline constexpr std::string_view crashed_answer = "CRASH";

/// Plays the run with this number under `watch`, and returns its answer, without a line break.
using IsolatedRun = std::function<std::string(std::uint64_t number, RunWatch& watch)>;

/// Returns the answers of runs 0 to `count` - 1 in order; after `stop`, only the first ones. A run
/// that hangs or crashes costs only its own answer. A run hangs if it has used `limit_ns` of CPU
/// time and then stays within one event. Throws std::system_error if no process can be started, or
/// if one is killed from outside.
std::vector<std::string> run_isolated(std::uint64_t count, const IsolatedRun& run,
                                      std::int64_t limit_ns, const StopSignal& stop);

/// Like run_isolated(), in `jobs` processes, for tasks that time their own runs. The answer of a
/// task whose process hangs, dies or cannot start is empty.
std::vector<std::string> run_tasks(std::uint64_t count,
                                   const std::function<std::string(std::uint64_t)>& task,
                                   std::uint32_t jobs, const StopSignal& stop);

/// Returns value(0) + .. + value(count - 1), computed in parallel processes. The calling process
/// computes a part itself, and also each value whose process dies or cannot start.
std::uint64_t sum_on_all_cores(std::uint64_t count,
                               const std::function<std::uint64_t(std::uint64_t)>& value);

}  // namespace brokersim
