// Futures: how often a failure happens if everything after an event is drawn anew, as data, text
// and drawing.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace brokersim::reports {

/// The futures that begin after an event; event 0: the whole run is drawn anew.
struct FuturesAfter {
    std::uint64_t event = 0;
    std::int64_t time_ns = 0;
    std::uint64_t runs = 0;
    std::uint64_t failed = 0;

    [[nodiscard]] std::uint64_t percent() const { return runs == 0 ? 0 : failed * 100 / runs; }
};

/// Whether more futures fail at `after` than chance explains.
bool rises(const FuturesAfter& before, const FuturesAfter& after);

struct FutureCurve {
    std::string failure;               // that is counted, in words
    std::vector<FuturesAfter> points;  // ascending by event
    // The points before and behind the deciding rise. step 0: chance explains every rise.
    std::size_t before = 0;
    std::size_t step = 0;
    // The full log of the event that decided it; if no single one did, the faults of the rise.
    std::string deciding_lines;
    std::uint64_t unjudged = 0;  // futures that hung or crashed; no point counts them
    bool is_stopped = false;     // by a signal, so points are missing
};

/// A line and a bar for each point.
std::string futures_table(const FutureCurve& curve);

/// Which event decided it, or that none did; and which futures are missing.
std::string futures_sentence(const FutureCurve& curve);

/// The curve as one line of JSON.
std::string futures_json(const FutureCurve& curve);

/// An SVG element; its points link to their events in the picture of the run.
std::string futures_chart(const FutureCurve& curve);

}  // namespace brokersim::reports
