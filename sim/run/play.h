// play: one run from its scenario and seed to its verdict.
#pragma once

#include "reports/history.h"
#include "sim/run.h"
#include "sim/world/outcome.h"

#include <functional>

namespace brokersim {

class FaultEngine;

/// The spill file in the options, else a new one from spill_runs_with(); nullptr if there is
/// neither.
std::shared_ptr<SpillFile> spill_file_for(const RunOptions& options);

/// The inputs of the verdict, from the broker or from another system.
struct Played {
    RunOutcome outcome;
    const Violations& violations;
    const FaultEngine& faults;
    reports::History& history;
    bool is_spilled = false;
    /// Describes how the clients' own counts differ from the history; empty if they do not.
    std::function<std::string()> imbalance = [] { return std::string{}; };
    reports::CheckCounts system_probes = {};
};

/// Judges the history, and decides the verdict.
RunResult result_of(const Scenario& scenario, const RunConfig& config, const RunOptions& options,
                    const Trace& trace, Played played);

/// Runs and judges, without a diagnosis of failures. observer: sees the run; nullptr: none. Uses
/// all options except `observer`, `diagnose`, `timeline` and `excerpt`.
RunResult play(const Scenario& scenario, std::uint64_t seed, const RunOptions& options,
               RunObserver* observer);

}  // namespace brokersim
