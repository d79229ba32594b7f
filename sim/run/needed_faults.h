// Finds the faults without which a cluster would not have stalled.
//
// The latest fault is a poor guess: a cluster often stops long before its last fault. So the run is
// played again without parts of its plan (ddmin), within a fixed number of events.
#pragma once

#include "reports/diagnosis/diagnosis.h"
#include "sim/run.h"

#include <functional>
#include <vector>

namespace brokersim {

/// Whether the run fails in the same way with this plan; adds the events that it took to `events`.
using FailsWithPlan = std::function<bool(const std::vector<Element>& plan, std::uint64_t& events)>;

/// failed: the run, with its diagnosis. timeline: its story.
reports::NeededFaults find_needed_faults(const RunResult& failed, const reports::Timeline& timeline,
                                         const FailsWithPlan& fails);

}  // namespace brokersim
