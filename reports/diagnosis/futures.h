// Futures: how often a failure recurs if a run is replayed up to an event and continued with fresh
// random choices. Each such continuation is a "future". Data and text.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace brokersim::reports {

/// How many continuations of a run failed, when each replayed the run up to `event` and then made
/// fresh random choices. event 0: the whole run is re-randomised.
struct FuturesAfter {
    std::uint64_t event = 0;
    std::int64_t time_ns = 0;
    std::uint64_t runs = 0;
    std::uint64_t failed = 0;

    [[nodiscard]] std::uint64_t percent() const { return runs == 0 ? 0 : failed * 100 / runs; }
};

/// Whether the failure rate at `after` is significantly higher than at `before`.
bool rises(const FuturesAfter& before, const FuturesAfter& after);

struct FutureCurve {
    std::string failure;               // describes the failure that is counted
    std::vector<FuturesAfter> points;  // ascending by event
    // Indexes into `points` of the two points between which the failure rate rises decisively. step
    // is 0 if no rise is significant.
    std::size_t before = 0;
    std::size_t step = 0;
    // The full log of the event that made the failure likely; if no single event did, the faults
    // that occurred while the failure rate rose.
    std::string deciding_lines;
    std::uint64_t unjudged = 0;  // continuations that hung or crashed, and are left out of `points`
    bool is_stopped = false;     // a signal interrupted the search, so points are missing
    std::int64_t origin_ns = 0;  // the start of the run phase
};

/// A text table with a row and a bar for the failure rate at each point of the curve.
std::string futures_table(const FutureCurve& curve);

/// A sentence that names the event that made the failure likely, or says that there is none. It
/// also mentions continuations that hung or crashed.
std::string futures_sentence(const FutureCurve& curve);

/// The curve as one line of JSON.
std::string futures_json(const FutureCurve& curve);

}  // namespace brokersim::reports
