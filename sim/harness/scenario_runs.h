// Runs a scenario over its seeds and compares the results with what the file expects.
#pragma once

#include "sim/harness/seed_outcome.h"
#include "sim/process/exit_code.h"
#include "sim/process/stop_signal.h"
#include "sim/process/watched_process.h"
#include "sim/run.h"

#include <cstdint>
#include <functional>
#include <limits>
#include <optional>
#include <string>
#include <vector>

namespace brokersim {

/// The seeds to run for a scenario: from the arguments, from the list in its file, or derived from
/// a counter. Unless `seed` is given, the pinned seeds of its regressions come first, each only
/// once. They count towards `count`. Different values of `seed` share no seeds.
std::vector<std::uint64_t> seeds_of(const Scenario& scenario, std::optional<std::uint64_t> seed,
                                    std::optional<std::uint64_t> count);

/// Totals over the seeds of one scenario.
struct ScenarioOutcome {
    std::uint64_t runs = 0;
    std::uint64_t passed = 0;
    std::uint64_t failed = 0;
    std::uint64_t voided = 0;
    std::uint64_t inconclusive = 0;
    std::uint64_t beyond = 0;       // runs with more damage than a correct broker survives
    std::uint64_t unavailable = 0;  // runs that ended with a partition that damage had stopped
    std::uint64_t found = 0;        // runs that showed the expected violation
    std::uint64_t events = 0;
    std::int64_t virtual_ns = 0;
    std::int64_t wall_ns = 0;
    std::uint64_t acked = 0;
    std::uint64_t asked = 0;         // messages that the scenario asks for
    std::uint64_t never_sent = 0;    // messages that the run had no time to send
    std::uint64_t lost_legally = 0;  // messages
    std::uint64_t excused = 0;       // runs with RunResult::is_excused
    bool is_nondeterministic = false;
    std::vector<std::string> missed;  // entries of `sometimes` not reached, after enough seeds
    /// Whether no random fault took effect, although enough seeds had some.
    bool has_only_idle_faults = false;
    ExitCode code = ExitCode::ok;
};

/// How many of `runs` runs must find the planted bug: the share that expect.in_seeds demands, or
/// just one if `runs` is below the number of seeds for which that share is stated.
std::uint64_t findings_needed(const ExpectSpec& expect, std::uint64_t runs);

/// The exit code from comparing all seeds with the scenario's expectations; ignores outcome.code.
ExitCode code_of(const Scenario& scenario, const ScenarioOutcome& outcome);

/// Whether a run ended as its scenario expects: every property held, the planted bug was found, or
/// the run was void for the given reason.
bool is_expected(const Scenario& scenario, const RunOptions& options, const RunResult& result);

/// Indexes of the entries of `sometimes` that the run reached.
std::vector<std::uint32_t> sometimes_reached(const Scenario& scenario, const RunResult& result);

/// Limits on a run in addition to the scenario's run.wall_limit.
struct RunLimit {
    std::int64_t cpu_ns = std::numeric_limits<std::int64_t>::max();
    const StopSignal* stop = nullptr;  // if raised, ends the run before its next event
};

/// Runs one seed and measures its time. A run that exceeds the scenario's limit is cut off there.
RunResult run_timed(const Scenario& scenario, std::uint64_t seed, const RunOptions& options,
                    const RunLimit& limit = {});
/// The result of a run that was stopped in an event that does not end.
RunResult hung_run(const Scenario& scenario, const Hang& hang);

/// Calls `run` with the place of every seed, until it returns nothing. on_result: receives each
/// result, in order; returns false to stop.
ScenarioOutcome run_seeds(const Scenario& scenario, const std::vector<std::uint64_t>& seeds,
                          const std::function<std::optional<SeedOutcome>(std::size_t place)>& run,
                          const RunOptions& options,
                          const std::function<bool(const SeedOutcome&)>& on_result);

}  // namespace brokersim
