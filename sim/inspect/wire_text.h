// Kafka requests and responses as one line each, with all their fields.
#pragma once

#include "broker_core/protocol/frame.h"

#include <cstdint>
#include <string>

namespace brokersim {

/// "Fetch 12 {max_wait_ms=100 .. topics=[orders/0={..}]}", where 12 is the correlation id.
std::string request_text(const broker::protocol::RequestFrame& request);
std::string response_text(std::int16_t api, std::int16_t version, broker::ByteSpan payload);

}  // namespace brokersim
