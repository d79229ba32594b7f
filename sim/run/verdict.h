// Turns the observations of a run into its verdict: checks its assumptions, then its violations.
//
// Simulated and live runs call these functions in this order, and add their own findings between.
#pragma once

#include "reports/history.h"
#include "sim/kernel/event_loop.h"
#include "sim/run.h"

namespace brokersim {

/// Fills in the header and the configuration of the history, for the judge and for reports.
void complete_header(const Scenario& scenario, const RunConfig& config, reports::History& history);

/// Fills in what every run has, and judges the history. The findings stay packed.
void judge_run(const Scenario& scenario, const RunOptions& options, const PhasedRun& run,
               const reports::History& history, RunResult& result);

/// Sets the verdict. A reason that the result has already makes it void or inconclusive, unless
/// the run has failed.
void decide(const Scenario& scenario, const PhasedRun& run, const reports::History& history,
            const Ending& ending, RunResult& result);

/// The inputs of the verdict, from the broker or from another system.
struct Played {
    const EventLoop& loop;
    EventLoop::End end;
    Ending ending;
    const Violations& violations;
    reports::History& history;
    bool is_spilled = false;
};

/// Does all of the above for a simulated run.
void conclude(const Scenario& scenario, const RunOptions& options, Played played,
              RunResult& result);

/// Rule I-02: whether a process acknowledged batches without ever completing an append. It is
/// checked per process, because a log line that proves a write may come from another one. Retries
/// of committed batches are exempt, since recovered state answers them.
[[nodiscard]] bool acked_without_append(const broker::Probes& probes);

}  // namespace brokersim
