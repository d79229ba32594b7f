// How many events time and the work of clients explain: a run that meets its limit of events with
// more is called a livelock (L5), any other one was only cut off.
#pragma once

#include "sim/oracle/invariants/violation.h"
#include "sim/world/host.h"
#include "sim/world/setting.h"

#include <cstdint>

namespace brokersim {

/// A bound with much room: what time alone explains (heartbeats, timers, clients that look for
/// leaders), and what each request can cause on every replica. It adds the events of recoveries,
/// and those that messages and attempts to connect cause at clients. messages: that were due so
/// far.
[[nodiscard]] std::uint64_t usual_events(const Setting& setting, const Hosts& hosts,
                                         std::uint64_t messages);

/// Whether the run has had so many more events than that, that it need not go on to its limit.
[[nodiscard]] bool is_livelocked(std::uint64_t events, std::uint64_t usual);

/// L5: work without progress. The run is over, and its brokers and clients had this many events.
void check_events(std::uint64_t events, std::uint64_t usual, Violations& violations);

}  // namespace brokersim
