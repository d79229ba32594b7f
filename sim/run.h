// run: one scenario and one seed in, one verdict out.
#pragma once

#include "reports/diagnosis/timeline.h"
#include "reports/results/results.h"
#include "sim/trace.h"
#include "sim/world.h"
#include "sim/world/intervention.h"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace brokersim {

reports::FaultTally tally_of(const FaultCount& count);

/// Asks for an excerpt (reports::Timeline::Excerpt) instead of the whole story of a long run. The
/// diagnosis, the explanation and the lanes stay the same; pictures show less.
struct ExcerptOptions {
    std::string message;             // also keep the steps of this message: "PRODUCER/SEQUENCE"
    std::size_t rows_min = 150'000;  // a story with fewer rows is kept whole
};

/// What a bundle has recorded of a run, and would take further runs to find again.
struct Recalled {
    std::uint64_t trace_hash = 0;
    std::string signature;
    std::optional<reports::NeededFaults> needed;  // only its ids, and whether they are minimal
};

struct RunOptions {
    Checks checks;
    bool judge = true;
    bool full_report = false;  // also collect data that only the text report needs
    TraceSink* sink = nullptr;
    /// Observes the run, but not its replays. Not used together with `timeline`.
    RunObserver* observer = nullptr;
    bool diagnose = true;      // a failed run is run once more for its signature
    bool keep_states = false;  // fills RunResult::states
    /// The plan to run instead of the one that would be drawn; nullptr: draw it.
    const std::vector<Element>* plan = nullptr;
    Branch branch;
    const PowerCut* power_cut = nullptr;  // if set, all brokers also lose power at one instant
    /// Receives the candidate instants for power_cut.
    std::vector<std::uint64_t>* disk_events = nullptr;
    reports::Timeline* timeline = nullptr;  // receives the story of the run, whatever its verdict
    /// Receives the history as JSON; may be nullptr.
    std::string* history_json = nullptr;
    RunWatch* watch = nullptr;                 // may end the run early; not used for replays
    Spilling spilling;                         // without a file, spill_runs_with() supplies one
    std::optional<ExcerptOptions> excerpt;     // limits `timeline` to an excerpt
    std::size_t history_bytes_max = SIZE_MAX;  // `history_json` stays empty if it would be longer
    std::size_t states_max = SIZE_MAX;         // the most states that `keep_states` keeps
    /// If the cluster stalls, plays the run again with fewer faults, for Diagnosis::needed.
    bool find_needed_faults = false;
    bool surveys = false;  // measures all that fits the run, also without an expectation
    std::optional<Recalled> recalled;  // has no effect on a run with another trace hash
};

/// Runs and judges. Depends on nothing but its arguments, and threads may call it at the same time.
/// It runs the broker code that is linked in, so a scenario with Scenario::plant is void.
/// Requires: the parser accepts the scenario.
RunResult run_once(const Scenario& scenario, std::uint64_t seed, const RunOptions& options = {});

}  // namespace brokersim
