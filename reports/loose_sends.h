// Fills in what asynchronous producers cannot record of a send, so that its two lines pair (J2).
#pragma once

#include "reports/history.h"

namespace brokersim::reports {

/// Changes nothing unless the history has one of these:
///   - A process that only completes sends, such as a callback thread, and one that only invokes
///     them. Each completion gets the process of its invocation.
///   - A key "TOPIC/-1", for which a partitioner chooses later. The message gets the partition of
///     its answer, else the one where it was read, else the one where a loss is hardest to prove.
void tie_loose_sends(History& history);

}  // namespace brokersim::reports
