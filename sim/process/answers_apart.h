// Runs variations of a run in forked processes, as many as fit (worker_count.h), so that a
// variation that hangs or crashes costs only its own answer.
#pragma once

#include "sim/engine/run_watch.h"
#include "sim/process/stop_signal.h"

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

// The answers of runs that give none themselves.
inline constexpr std::string_view hung_answer = "L5";
inline constexpr std::string_view crashed_answer = "CRASH";

/// Plays the variation with this number under `watch`, and returns a word of at most 31 letters.
/// It runs in another process, so it must have no side effects.
using Variation = std::function<std::string(std::uint64_t number, RunWatch& watch)>;

/// The answers of the variations below `count`, in their order; after `stop`, only the first ones.
/// A variation hangs if it has used `limit_ns` of processor time and then stays within one event.
/// Throws std::system_error if no process can be started, or if one is killed.
std::vector<std::string> answers_apart(std::uint64_t count, const Variation& variation,
                                       std::int64_t limit_ns, const StopSignal& stop);

}  // namespace brokersim
