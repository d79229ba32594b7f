// Worker: plays the run that a request names, and condenses its result.
#pragma once

#include "scenarios/src/load/scenario_cache.h"
#include "sim/observer.h"
#include "sim/runner/protocol.h"

#include <cstdint>
#include <functional>
#include <string>

namespace brokersim {

/// Runs one seed and measures its time. The run is cut off at the scenario's limit of CPU time, or
/// at `cpu_limit_ns` if that is positive and lower, or when `stop` is asked.
RunResult run_timed(const Scenario& scenario, std::uint64_t seed, RunOptions options,
                    std::int64_t cpu_limit_ns = 0, const StopSignal* stop = nullptr);

/// The result of a run that crashed its process, or that the watchdog has ended.
RunResult lost_run(const Scenario& scenario, std::uint64_t seed, const ProcessEnd& end);

/// The parts of a run that the request wants. bundle: the folder of its bundle; empty: it has none.
SeedOutcome outcome_of(const SeedRequest& request, const Scenario& scenario, const RunResult& run,
                       const std::string& bundle = {});

class Worker {
public:
    /// Plays a run, and returns the blocks that no earlier run of this process has reached.
    using Cover = std::function<std::vector<std::uint64_t>(const std::function<void()>& play)>;
    explicit Worker(Cover cover = {}) : cover_{std::move(cover)} {}

    /// Answers a line of the protocol.
    std::string serve(const std::string& line);

    /// Reads each file only once. The scenario is valid until the next call.
    Scenario& load(const std::string& path) {
        return *value_or_fail(scenarios_.get(path), ExitCode::scenario);
    }
    /// The same, as the request plays it.
    const Scenario& scenario_of(const SeedRequest& request);

private:
    Cover cover_;
    ScenarioCache scenarios_;
    Subject recorded_;  // of the last request for a bundle
};

}  // namespace brokersim
