// play: one run from its scenario and seed to its verdict.
#pragma once

#include "reports/history.h"
#include "sim/kernel/event_loop.h"
#include "sim/run.h"

#include <functional>

namespace brokersim {

/// The spill file in the options, else a new one from spill_runs_with(); nullptr if there is
/// neither.
std::shared_ptr<SpillFile> spill_file_for(const RunOptions& options);

/// The inputs of the verdict, from the broker or from another system.
struct Played {
    const EventLoop& loop;
    EventLoop::End end;
    Ending ending;
    const Violations& violations;
    reports::History& history;
    bool is_spilled = false;
    /// Describes how the clients' own counts differ from the history; empty if they do not.
    std::function<std::string()> imbalance = [] { return std::string{}; };
};

/// Judges the history, and decides the verdict.
void conclude(const Scenario& scenario, const RunOptions& options, Played played,
              RunResult& result);

/// Runs and judges, without a diagnosis of failures. observer: sees the run; nullptr: none. Uses
/// all options except `observer`, `diagnose`, `timeline` and `excerpt`.
RunResult play(const Scenario& scenario, std::uint64_t seed, const RunOptions& options,
               RunObserver* observer);

}  // namespace brokersim
