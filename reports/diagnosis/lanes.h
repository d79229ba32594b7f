// Lanes: a run as text, one line per state change, one column per broker.
//
//   /  leads some partition    \  follows    ^  recovers    #  down    =  paused    ~  cut off
// After the lanes, again with a column per broker, active faults:
//   d  its disk    n  its network    c  its clock    *  several of these
// The triple is commit/sync/append of the line's partition on its broker.
#pragma once

#include "reports/diagnosis/timeline.h"

#include <cstdint>
#include <limits>
#include <string>
#include <vector>

namespace brokersim::reports {

/// Selects the lines to print.
struct LaneFilter {
    std::uint64_t from = 0;
    std::uint64_t to = std::numeric_limits<std::uint64_t>::max();
    std::uint32_t node = 0;               // only lines about this broker; 0: all
    std::vector<std::uint32_t> messages;  // also print the stations of these messages
    bool only_messages = false;           // print nothing else
};

std::string lanes_text(const Timeline& timeline, const LaneFilter& filter);

/// The heading and the few lines that end with the first broken rule, which is only named. Empty if
/// none broke.
std::string lanes_before_failure(const Timeline& timeline);

}  // namespace brokersim::reports
