// Describes the broker's datagrams and requests in text, for the event log.
#pragma once

#include "broker_core/base/bytes.h"

#include <string>

namespace brokersim {

/// Describes a datagram between brokers: "from n1, term 2: append of 3 behind 41, commit 40".
std::string datagram_text(broker::ByteSpan datagram);
/// Describes a client request: "produce request 17". payload: the frame without its length field.
std::string request_text(broker::ByteSpan payload);

}  // namespace brokersim
