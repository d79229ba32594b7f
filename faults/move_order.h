// MoveOrder: a reassignment that a fault asks the administrator's client to request (KIP-455).
#pragma once

#include "broker_core/base/ids.h"
#include "broker_core/base/time.h"

#include <cstdint>
#include <optional>
#include <vector>

namespace brokersim {

struct MoveOrder {
    std::uint32_t element = 0;  // the fault that takes effect once a broker accepts
    broker::PartitionId partition;
    std::vector<broker::BrokerId> to;  // ascending
    /// Until then the client tries one broker after the other.
    broker::Time until = broker::Time::never();
    /// A second request, `second_after` the answer to the first. Empty: a cancellation.
    std::optional<std::vector<broker::BrokerId>> second;
    broker::Duration second_after;
};

}  // namespace brokersim
