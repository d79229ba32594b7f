// Estimates how many events a healthy run has. A run that hits its event limit with more than that
// is a livelock (L5); with fewer it was only cut off.
#pragma once

#include "sim/clients/setting.h"
#include "sim/world/host.h"
#include "sim/world/run_checks.h"

#include <cstdint>

namespace brokersim {

/// A generous upper bound on the events so far. It counts those that time causes (heartbeats,
/// timers, leader discovery), those that each request can cause on every replica, those of
/// recoveries, and those that messages and connection attempts cause at clients. messages: how many
/// the workload has had to send so far.
[[nodiscard]] std::uint64_t usual_events(const Setting& setting, const Hosts& hosts,
                                         std::uint64_t messages);

/// Whether `events` exceeds `usual` by so much that the run can be ended before its event limit.
[[nodiscard]] bool is_livelocked(std::uint64_t events, std::uint64_t usual);

/// L5: charges the elections and the snapshots of a finished run.
void check_work(const Setting& setting, const Hosts& hosts, RunChecks& checks);

}  // namespace brokersim
