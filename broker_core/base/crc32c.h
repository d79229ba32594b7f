// CRC-32C (Castagnoli, RFC 3720 appendix B.4), used for frames, hard state and record batches.
#pragma once

#include "broker_core/base/bytes.h"

#include <cstdint>

namespace broker {

/// CRC-32C of `data`, continued from `seed`: the CRC of the preceding bytes, or 0.
/// crc32c("123456789") == 0xe3069283. Requires less than 2 GiB.
std::uint32_t crc32c(ByteSpan data, std::uint32_t seed = 0);

}  // namespace broker
