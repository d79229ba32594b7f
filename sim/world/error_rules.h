// Errors that a broker must not swallow. Each is checked after the step in which it occurred.
//
//   R24.directory  a sync of the directory failed, and the log continues. A later sync proves
//                  nothing, so a power loss may lose a snapshot but keep the later removals.
//   B14.silent     a broker drops a request with acks=0 and keeps the connection open, so the
//                  producer never looks for the leader.
#pragma once

#include "sim/devices/connection.h"
#include "sim/rules/violation.h"
#include "sim/world/host.h"

#include <cstdint>

namespace brokersim {

void check_directory_sync(const Host& host, const broker::DiskDone& done, Violations& violations);

inline std::uint64_t proposals_of(const Host& host) {
    return host.node()->probes().count(broker::Probe::raft_proposed);
}
/// Checks that a broker does not drop an acks=0 batch and keep its connection open (B14.silent).
/// Call it after the step that handled the request. proposed: proposals_of() before that step.
void check_silent_request(const Host& host, const Connection& connection, std::uint64_t proposed,
                          Violations& violations);

}  // namespace brokersim
