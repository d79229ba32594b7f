// The ListOffsets request of simulated clients.
#pragma once

#include "broker_core/broker/topics.h"
#include "sim/devices/connection.h"

#include <cstdint>

namespace brokersim {

/// Builds the RequestTag of a ListOffsets request for `timestamp_ms`, which is a time or one of the
/// special timestamps (protocol/list_offsets.h).
[[nodiscard]] RequestTag offset_tag(std::int32_t correlation_id, std::int16_t version,
                                    std::uint32_t partition, std::int64_t timestamp_ms);

/// Encodes the request that the tag describes, including the length prefix.
[[nodiscard]] Bytes offset_request(const RequestTag& tag, const broker::Topics& topics);

}  // namespace brokersim
