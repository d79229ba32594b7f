// locate: which functions of the broker probably hold the bug behind a kind of failure.
#pragma once

#include "sim/locate/suspicion.h"
#include "sim/run.h"

#include <cstdint>
#include <expected>
#include <functional>
#include <string>
#include <vector>

namespace brokersim {

struct LocateOptions {
    /// Plays one seed: run_once() with the caller's time limits.
    std::function<RunResult(std::uint64_t seed, const RunOptions& options)> run;
    /// The seeds to run. Only failures that resemble the first failure are analysed.
    std::vector<std::uint64_t> seeds;
    std::uint64_t failures = 12;  // stop after this many failures of the same group
    std::uint64_t passes = 10;    // passing runs to record as the baseline
    std::function<bool()> stops;  // called before each seed; true ends the search
    /// The fault plan for the first seed; nullptr: the seed draws its own.
    const std::vector<Element>* plan = nullptr;
};

struct Located {
    std::string group;       // the failures' signature group (reports/results/groups.h)
    std::uint64_t seed = 0;  // the seed of the first failure
    std::uint64_t runs = 0;
    std::uint64_t failures = 0;
    std::vector<SuspectFunction> functions;  // the most suspicious one first
};

/// Runs the seeds and ranks the broker's functions. Requires has_coverage(). The error is a message
/// for the user.
std::expected<Located, std::string> locate(const LocateOptions& options);

}  // namespace brokersim
