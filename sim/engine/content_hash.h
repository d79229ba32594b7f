// The hash of payloads and messages, for the oracle and the trace.
#pragma once

#include "broker_core/base/bytes.h"

#include <cstdint>

namespace brokersim {

/// A hash that depends only on the bytes, and is the same on every machine. A run hashes every byte
/// that it sends or stores, so this one consumes 32 bytes per step where hash_bytes() consumes 8.
std::uint64_t content_hash(broker::ByteSpan bytes);

}  // namespace brokersim
