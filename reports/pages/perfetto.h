// Exports a timeline as Chrome trace events, for Perfetto.
//
//   faults       one slice per fault; overlapping faults get separate tracks
//   n1, n2, ..   "process": one slice per incarnation. Then one track per partition, with the
//                broker's leaderships and, inside them, the stations of messages
//   producer-1   one slice per message, from the first request to the acknowledgement
//
// Arrows join the stations of a message. Slices of one track nest or follow each other, as Perfetto
// requires: it drops others. Times are microseconds of virtual time.
#pragma once

#include "reports/diagnosis/timeline.h"

#include <string>

namespace brokersim::reports {

std::string perfetto_json(const Timeline& timeline);

}  // namespace brokersim::reports
