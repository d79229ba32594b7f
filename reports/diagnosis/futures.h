// Futures: how often a failure recurs if a run is replayed up to an event and continued with fresh
// random choices. Each such continuation is a "future". Data, text and chart.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace brokersim::reports {

/// The results of the futures that branch off after an event; event 0: the whole run is
/// re-randomised.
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
    // Indexes of the points before and after the decisive rise. step is 0 if no rise is
    // significant.
    std::size_t before = 0;
    std::size_t step = 0;
    // The full log of the decisive event; if no single event decided, the faults during the rise.
    std::string deciding_lines;
    std::uint64_t unjudged = 0;  // futures that hung or crashed; no point counts them
    bool is_stopped = false;     // a signal interrupted the search, so points are missing
};

/// A text table with one row and one bar per point.
std::string futures_table(const FutureCurve& curve);

/// A sentence that names the decisive event, or says that there is none, and mentions futures that
/// were not counted.
std::string futures_sentence(const FutureCurve& curve);

/// The curve as one line of JSON.
std::string futures_json(const FutureCurve& curve);

/// An SVG element; its points link to their events in the picture of the run.
std::string futures_chart(const FutureCurve& curve);

}  // namespace brokersim::reports
