// Futures: how often a run fails if everything after one of its events is redrawn. The event at
// which that share jumps made the failure inevitable.
#pragma once

#include "reports/diagnosis/futures.h"
#include "sim/run.h"

#include <cstdint>
#include <functional>
#include <vector>

namespace brokersim {

/// Plays the continuation (future) with this number. watch: may be nullptr.
using PlayFuture = std::function<RunResult(std::uint64_t number, RunWatch* watch)>;

struct FutureOptions {
    std::uint64_t runs = 40;                     // futures per branch point
    std::uint64_t last = 0;                      // the event of the failure
    const std::vector<Element>* plan = nullptr;  // the recorded plan; nullptr: drawn
    std::function<bool()> stops;                 // returns true to stop early
    /// Plays the `point.runs` futures of a point, sets `point.failed`, and subtracts futures
    /// without a verdict from `point.runs`.
    std::function<void(reports::FuturesAfter& point, const PlayFuture& play)> count;
};

/// Branches the run at several events, and measures how often it fails from each. A branch redraws
/// latencies, the order of simultaneous events, and the random faults that had not begun; scripted
/// faults stay. Branch points are densest around the largest rise. They extend to the end of the
/// run unless all futures fail from the event of the failure on.
reports::FutureCurve draw_futures(const Scenario& scenario, std::uint64_t seed,
                                  const FutureOptions& options);

}  // namespace brokersim
