// `brokersim mutants list` and `mutants run`: plant known bugs and count the seeds until detection.
//
// A mutant runs in the scenario that its patch names, or in the one from --scenario, or in the
// nightly swarm extended by everything that the mutant needs (needs.h). The scenario file for this
// is written below `out` and extends the library's file; the library itself is neither copied nor
// changed.
#pragma once

#include "sim/process/exit_code.h"
#include "sim/runner/runner.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace brokersim {

struct MutantsCommand {
    std::vector<std::string> wanted;   // ids or names; empty: all mutants of the tier
    std::string tier;                  // "smoke", "nightly", "directed", "all"; empty: see `wanted`
    std::string scenario;              // overrides the mutants' own scenarios
    std::vector<std::string> patches;  // patch files or folders, outside the catalogue
    std::optional<std::uint64_t> campaigns;
    std::optional<std::uint64_t> seeds;  // most seeds per campaign
    std::uint64_t seed = 0;              // base of the campaign seeds; 0: the fixed default
    RunnerOptions runner;
    bool shrink = false;
    bool update = false;  // store the figures in faults/mutants/scoreboard.json
    bool json = false;
    std::string out = "runs/mutants";
    // With either of these, the command measures processor time instead of seeds .
    std::string search;                  // if not empty, it measures a search
    std::vector<std::string> run_lists;  // files, one for each campaign
    std::int64_t budget_ns = 0;          // of each search

    [[nodiscard]] bool measures_search() const { return !search.empty() || !run_lists.empty(); }
};

ExitCode list_mutants(const MutantsCommand& command);

/// Exit codes: 0, all mutants were found as their tier demands; 1, a mutant survived, a false alarm
/// or a stale patch; 3, an invalid patch or scenario; 5, nothing was selected; 6, too many void
/// runs; 75, the machine failed; 77, not built, or built from other sources; 130 or 143, stopped.
ExitCode run_mutants(const MutantsCommand& command);

struct Prepared;
/// The part of run_mutants() for --search and --runs. A bug survives if no campaign finds it.
ExitCode measure_detection(const std::vector<Prepared>& bugs, const MutantsCommand& command);

}  // namespace brokersim
