// Lanes: a run as text, one line per state change, one column per broker with its state:
//
//   /  leads some partition    \  follows    ^  recovers    #  down    =  paused    ~  cut off
// The lanes are followed by another column per broker, with its active faults:
//   d  its disk    n  its network    c  its clock    *  several of these
// commit/sync/append are the log indexes of the line's partition on the line's broker. Lines
// marked `grp` are the joins, assignments, commits and resets of consumer groups.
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

}  // namespace brokersim::reports
