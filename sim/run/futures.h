// Futures: how often a run fails if everything after one of its events is drawn anew. The event at
// which that share jumps made the failure inevitable.
#pragma once

#include "reports/diagnosis/futures.h"
#include "sim/run/run.h"

#include <cstdint>
#include <functional>
#include <vector>

namespace brokersim {

/// Plays the future with this number, and returns whether it fails. watch: may be nullptr.
using FutureFails = std::function<bool(std::uint64_t number, RunWatch* watch)>;

struct FutureOptions {
    std::uint64_t runs = 40;                      // futures for each point
    std::uint64_t last = 0;                       // the event of the failure
    const std::vector<Element>* plan = nullptr;   // the recorded plan; nullptr: drawn
    std::function<bool(const RunResult&)> fails;  // whether a future counts as failed
    std::function<bool()> stops;                  // true: that is enough
    /// Plays the `runs` futures of a point, and sets `failed`; takes those without a verdict from
    /// `runs`. Empty: the futures run here, one after the other.
    std::function<void(reports::FuturesAfter& point, const FutureFails& fails)> count;
};

/// Draws anew, after each point: latencies, the order of simultaneous events, and random faults
/// that had not begun. Scripted faults stay. The points are closest around the largest rise, and
/// go on to the end of the run unless all futures fail at the event of the failure.
reports::FutureCurve draw_futures(const Scenario& scenario, std::uint64_t seed,
                                  const FutureOptions& options);

}  // namespace brokersim
