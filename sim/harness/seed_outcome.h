// SeedOutcome: what `run` counts and prints of every seed. Unlike a RunResult, a worker process can
// send it as one line.
#pragma once

#include "broker_core/base/probes.h"
#include "reports/results/results.h"
#include "sim/run.h"

#include <optional>
#include <string>

namespace brokersim {

/// The line of a campaign's results for this run. options: those of the run.
reports::SeedResult seed_result_of(const Scenario& scenario, const RunOptions& options,
                                   const RunResult& run);

struct SeedOutcome {
    reports::SeedResult result;
    broker::Probes probes;  // of all brokers together
    reports::CheckCounts system_probes;
    bool has_faults = false;
    bool is_beyond_budget = false;  // it had more damage than a correct broker survives
    bool is_unavailable = false;    // it ended with a partition that damage had stopped
    std::string json_line;          // for standard output; may be empty
    std::string report;             // for people; may be empty
};
/// Leaves the two texts empty.
SeedOutcome outcome_of(const Scenario& scenario, const RunOptions& options, const RunResult& run);

/// One line, without a line break.
std::string encode_outcome(const SeedOutcome& outcome);
/// Nothing if `line` is not from encode_outcome().
std::optional<SeedOutcome> decode_outcome(const std::string& line);

}  // namespace brokersim
