// Exports a timeline for other viewers.
#pragma once

#include "reports/diagnosis/timeline.h"

#include <string>
#include <vector>

namespace brokersim::reports {

/// Returns Chrome trace events, for Perfetto.
///
///   faults       one slice per fault; overlapping faults get separate tracks
///   n1, n2, ..   "process": one slice per incarnation. Then one track per partition, with the
///                broker's leaderships and, inside them, the stations of messages
///   producer-1   one slice per message, from the first request to the acknowledgement
///
/// Arrows join the stations of a message. Slices of one track nest or follow each other, as
/// Perfetto requires: it drops others. Times are microseconds of virtual time.
std::string perfetto_json(const Timeline& timeline);

/// Returns a ShiViz log with two lines per event: a text, then "host {vector clock}". Contains only
/// the stations of the given messages, or of all if none are given. A host's own clock entry grows
/// by one with each of its events. A host merges another's clock only on receiving a datagram from
/// the timeline, or a request or response of these messages. The regular expression for
/// ShiViz's parser:
///   (?<event>.*)\n(?<host>\S*) (?<clock>{.*})
std::string shiviz_log(const Timeline& timeline, const std::vector<std::uint32_t>& messages);

}  // namespace brokersim::reports
