// Runner: plays seeds in worker processes, for every command that plays more than one.
//
// It applies the limits, shows the progress, turns a crash or a hang into a failed seed, and
// reports a failure. A command supplies only its seeds and its rule for stopping:
//
//   run, preview, regress   a list of requests, whose outcomes they take in order
//   campaign                a job for each chunk of seeds, or trial of a search
//   mutants run             a job for each search for a bug
#pragma once

#include "sim/process/wall_clock.h"
#include "sim/runner/worker.h"
#include "sim/selection/scenarios.h"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

namespace brokersim {

struct RunnerOptions {
    std::uint32_t jobs = 0;                        // 0: as many as the machine fits
    std::optional<std::int64_t> timeout_ns = {};   // of one seed, beside its scenario's limit
    std::optional<std::uint64_t> memory_mib = {};  // address space of a worker; 0: no limit
    /// "bar": a line that is overwritten twice a second; "lines": a new one every thirty seconds;
    /// "auto": a bar on a terminal, else lines; "none".
    std::string progress = "auto";

    /// With the usual limits in place of missing ones, for commands that run unattended.
    [[nodiscard]] RunnerOptions limited() const;
    [[nodiscard]] std::uint32_t workers() const;
};

/// Blocks SIGUSR1, which would kill them, in this process and its later children. A runner answers
/// a pending one with a line of progress.
void hold_progress_signal();

class Runner {
public:
    /// stop: when it is asked, the runner drops its jobs after `grace_ns`.
    explicit Runner(RunnerOptions options, const StopSignal* stop = nullptr,
                    std::int64_t grace_ns = 0);

    /// A job yields the call, and then reads its outcome.
    [[nodiscard]] Call call(const SeedRequest& request) const;
    SeedOutcome outcome(const SeedRequest& request, const Call& answered);

    /// See Workers::run(). describe: the line of progress.
    void run(
        const std::function<std::optional<Job>()>& next_job,
        const std::function<std::string()>& describe,
        const std::function<bool()>& goes_on = [] { return true; });

    /// Plays `count` requests, and gives their outcomes to `take` in order until that returns
    /// false. label: of the progress.
    void in_order(const std::string& label, std::uint64_t count,
                  const std::function<SeedRequest(std::uint64_t place)>& request_at,
                  const std::function<bool(std::uint64_t place, SeedOutcome& outcome)>& take);

    /// Plays one request, even after a stop.
    SeedOutcome play(const SeedRequest& request);

    /// The report of a run that did not pass: `first`, with the faults that a failure needs in its
    /// text. Writes the bundle of a failure below the folder `bundles`, unless that is empty.
    SeedOutcome report(SeedRequest request, SeedOutcome first, const std::string& bundles);

    /// Reads the scenario now, so that forks play it as it is at present.
    void load(const std::string& path) { own_.load(path); }

    /// See Workers::dismiss().
    bool dismiss() { return workers_.dismiss(); }

private:
    /// Shows the progress if it is due. Returns false if the jobs must end.
    bool tick(const std::function<std::string()>& describe);

    RunnerOptions options_;
    const StopSignal* stop_;
    std::int64_t grace_ns_;
    std::optional<std::int64_t> stopped_ns_;
    std::int64_t shown_ns_ = wall_clock_ns();
    Worker own_;  // forks inherit it
    Workers workers_;
};

/// The request for a run of this scenario, without its seed. Builds the planted bug on demand. If
/// no program has that bug, prints why and returns nothing.
std::optional<SeedRequest> request_for(const LoadedScenario& loaded);

/// For commands that cannot go on without the result: ends the command if the machine or the
/// simulator itself has failed.
void require_result(const SeedRequest& request, const SeedOutcome& outcome);

}  // namespace brokersim
