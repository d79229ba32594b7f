// The hash of payloads and messages, for the oracle and the trace.
#pragma once

#include "broker_core/base/bytes.h"

#include <cstdint>

namespace brokersim {

/// Depends only on content and length, on every machine. A run hashes each byte on every link, on
/// every disk and in every memory, so this takes 32 bytes in a step; hash_bytes() takes 8.
std::uint64_t content_hash(broker::ByteSpan bytes);

}  // namespace brokersim
