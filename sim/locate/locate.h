// locate: which functions of the broker probably hold the bug behind a kind of failure.
#pragma once

#include "sim/locate/suspicion.h"
#include "sim/run/run.h"

#include <tl/expected.hpp>

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace brokersim {

struct LocateOptions {
    /// run_once() with the limits of the caller.
    std::function<RunResult(std::uint64_t seed, const RunOptions& options)> run;
    std::vector<std::uint64_t> seeds;  // the first that fails decides which failures count
    std::uint64_t failures = 12;       // enough of them
    std::uint64_t passes = 10;         // enough runs to know what the brokers usually do
    std::function<bool()> stops;       // asked before each run; true: that is enough
    const std::vector<Element>* plan = nullptr;  // of the first seed; nullptr: drawn
};

struct Located {
    std::string group;       // of the failures: reports/results/groups.h
    std::uint64_t seed = 0;  // of the first failure
    std::uint64_t runs = 0;
    std::uint64_t failures = 0;
    std::vector<SuspectFunction> functions;  // the most suspicious one first
};

/// Needs has_coverage(). Error: a message.
tl::expected<Located, std::string> locate(const LocateOptions& options);

}  // namespace brokersim
