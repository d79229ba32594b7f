// L8: a broker frees the memory of finished work. Checked once, when the cluster has settled.
//
//   L8.memory       payloads beyond broker.hot_buffer_bytes, or beyond the replica's share
//   L8.undo         undo records of the producer table for committed entries
//   L8.admission    admitted bytes without a batch in flight
//   L8.connections  the state of connections that have ended
#pragma once

#include "sim/oracle/invariants/violation.h"
#include "sim/world/host.h"
#include "sim/world/setting.h"

namespace brokersim {

/// The bytes of payloads that each replica may keep in memory, on a broker with this many.
std::uint64_t payload_limit(const broker::BrokerTuning& tuning, std::uint64_t replicas);

/// Requires that the broker serves and has been idle for a while.
void check_memory(const Host& host, const Setting& setting, Violations& violations);

}  // namespace brokersim
