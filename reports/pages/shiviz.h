// Exports a timeline for ShiViz.
#pragma once

#include "reports/diagnosis/timeline.h"

#include <string>
#include <vector>

namespace brokersim::reports {

/// Returns a ShiViz log with two lines per event: a text, then "host {vector clock}". Contains only
/// the stations of the given messages, or of all if none are given. A host's own clock entry grows
/// by one with each of its events. A host merges another's clock only on receiving a datagram from
/// Timeline::flights, or a request or response of these messages. The regular expression for
/// ShiViz's parser:
///   (?<event>.*)\n(?<host>\S*) (?<clock>{.*})
std::string shiviz_log(const Timeline& timeline, const std::vector<std::uint32_t>& messages);

}  // namespace brokersim::reports
