// Exports a timeline for ShiViz.
#pragma once

#include "reports/diagnosis/timeline.h"

#include <string>
#include <vector>

namespace brokersim::reports {

/// ShiViz: two lines per event, a text and then "host {vector clock}". Contains only stations of
/// the given messages (if none are given, of all). A host's own entry grows by one with each of its
/// events. It learns the entries of others only from what reaches it: the datagrams among the
/// timeline's flights, and the requests and responses of these messages. The parser's expression:
///   (?<event>.*)\n(?<host>\S*) (?<clock>{.*})
std::string shiviz_log(const Timeline& timeline, const std::vector<std::uint32_t>& messages);

}  // namespace brokersim::reports
