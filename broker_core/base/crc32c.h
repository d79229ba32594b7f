// CRC-32C (Castagnoli, RFC 3720 appendix B.4), used for frames, hard state and record batches.
#pragma once

#include "broker_core/base/bytes.h"

#include <cstddef>
#include <cstdint>

namespace broker {

/// CRC-32C of `data`, continued from `seed`: the CRC of the preceding bytes, or 0.
/// crc32c("123456789") == 0xe3069283.
std::uint32_t crc32c(ByteSpan data, std::uint32_t seed = 0);

/// The table-based version for machines without SSE4.2. Returns the same results (tested).
std::uint32_t crc32c_portable(ByteSpan data, std::uint32_t seed = 0);

#if defined(__x86_64__)
namespace detail {
template <std::size_t Size>
[[gnu::target("sse4.2")]] std::uint32_t crc32c_unrolled(const std::byte* data) {
    static_assert(Size % 4 == 0);
    std::uint64_t crc = UINT32_MAX;
#pragma GCC unroll 16
    for (std::size_t word = 0; word < Size / 8; ++word) {
        crc = __builtin_ia32_crc32di(crc, load_le<std::uint64_t>(data + 8 * word));
    }
    auto crc32 = static_cast<std::uint32_t>(crc);
    if constexpr (Size % 8 != 0) {
        crc32 = __builtin_ia32_crc32si(crc32, load_le<std::uint32_t>(data + Size - 4));
    }
    return ~crc32;
}
}  // namespace detail
#endif

/// Equals crc32c(data), without its branches on the size. For headers; Size is a multiple of 4.
template <std::size_t Size>
std::uint32_t crc32c_of_array(const std::byte (&data)[Size]) {
#if defined(__x86_64__)
    if (__builtin_cpu_supports("sse4.2") != 0) {
        return detail::crc32c_unrolled<Size>(data);
    }
#endif
    return crc32c_portable(data);
}

}  // namespace broker
