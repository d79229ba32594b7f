// CRC-32C with the SSE4.2 instruction if the machine has it, else with slicing tables.
#include "broker_core/base/crc32c.h"

#include <array>

namespace broker {
namespace {

constexpr std::uint32_t reflected_polynomial = 0x82f63b78U;
constexpr std::size_t slices = 8;
using Tables = std::array<std::array<std::uint32_t, 256>, slices>;

constexpr Tables make_tables() {
    Tables tables{};
    for (std::uint32_t byte = 0; byte < 256; ++byte) {
        std::uint32_t crc = byte;
        for (int bit = 0; bit < 8; ++bit) {
            crc = (crc >> 1U) ^ ((crc & 1U) != 0 ? reflected_polynomial : 0U);
        }
        tables[0][byte] = crc;
    }
    for (std::uint32_t byte = 0; byte < 256; ++byte) {
        for (std::size_t slice = 1; slice < slices; ++slice) {
            std::uint32_t const before = tables[slice - 1][byte];
            tables[slice][byte] = (before >> 8U) ^ tables[0][before & 0xffU];
        }
    }
    return tables;
}

constexpr Tables tables = make_tables();

#if defined(__x86_64__)
// The instruction has a throughput of one per cycle and a latency of three, so three lanes are
// computed in parallel. The CRC state after two blocks is the state after the first, advanced over
// as many zeros as the second has bytes, XOR the state of the second started at 0: the remainder of
// a polynomial division is linear.
constexpr std::size_t lane_bytes = 128;
using Shift = std::array<std::array<std::uint32_t, 256>, 4>;

/// How lane_bytes zeros change a state, as tables for each of its four bytes.
constexpr Shift make_shift() {
    std::array<std::uint32_t, 32> of_bit{};
    for (std::size_t bit = 0; bit < 32; ++bit) {
        std::uint32_t state = std::uint32_t{1} << bit;
        for (std::size_t i = 0; i < lane_bytes; ++i) {
            state = (state >> 8U) ^ tables[0][state & 0xffU];
        }
        of_bit[bit] = state;
    }
    Shift shift{};
    for (std::size_t byte = 0; byte < 4; ++byte) {
        for (std::uint32_t value = 0; value < 256; ++value) {
            for (std::size_t bit = 0; bit < 8; ++bit) {
                shift[byte][value] ^= (value >> bit & 1U) != 0 ? of_bit[byte * 8 + bit] : 0U;
            }
        }
    }
    return shift;
}

constexpr Shift shift_by_lane = make_shift();

[[gnu::always_inline]] inline std::uint64_t over_a_lane(std::uint64_t state) {
    return shift_by_lane[0][state & 0xffU] ^ shift_by_lane[1][state >> 8U & 0xffU] ^
           shift_by_lane[2][state >> 16U & 0xffU] ^ shift_by_lane[3][state >> 24U & 0xffU];
}

[[gnu::target("sse4.2")]] std::uint32_t in_one_lane(ByteSpan data, std::uint32_t seed) {
    std::uint64_t crc = ~seed;
    const std::byte* at = data.data();
    std::size_t const size = data.size();
    auto const words = [&](std::size_t count) __attribute__((target("sse4.2"), always_inline)) {
#pragma GCC unroll 8
        for (std::size_t i = 0; i < count; ++i) {
            crc = __builtin_ia32_crc32di(crc, load_le<std::uint64_t>(at + 8 * i));
        }
        at += 8 * count;
    };
    for (std::size_t blocks = size / 64; blocks > 0; --blocks) {
        words(8);
    }
    if ((size & 32U) != 0) {
        words(4);
    }
    if ((size & 16U) != 0) {
        words(2);
    }
    if ((size & 8U) != 0) {
        words(1);
    }
    auto crc32 = static_cast<std::uint32_t>(crc);
    if ((size & 4U) != 0) {
        crc32 = __builtin_ia32_crc32si(crc32, load_le<std::uint32_t>(at));
        at += 4;
    }
    for (std::size_t left = size % 4; left > 0; --left, ++at) {
        crc32 = __builtin_ia32_crc32qi(crc32, static_cast<unsigned char>(*at));
    }
    return ~crc32;
}

[[gnu::target("sse4.2")]] std::uint32_t in_three_lanes(ByteSpan data, std::uint32_t seed) {
    std::uint64_t crc = ~seed;
    for (; data.size() >= 3 * lane_bytes; data = data.subspan(3 * lane_bytes)) {
        const std::byte* const at = data.data();
        std::uint64_t second = 0;
        std::uint64_t third = 0;
#pragma GCC unroll 16
        for (std::size_t i = 0; i < lane_bytes; i += 8) {
            crc = __builtin_ia32_crc32di(crc, load_le<std::uint64_t>(at + i));
            second = __builtin_ia32_crc32di(second, load_le<std::uint64_t>(at + lane_bytes + i));
            third = __builtin_ia32_crc32di(third, load_le<std::uint64_t>(at + 2 * lane_bytes + i));
        }
        crc = over_a_lane(over_a_lane(crc) ^ second) ^ third;
    }
    return in_one_lane(data, ~static_cast<std::uint32_t>(crc));
}
#endif

}  // namespace

std::uint32_t crc32c_portable(ByteSpan data, std::uint32_t seed) {
    std::uint32_t crc = ~seed;
    const std::byte* at = data.data();
    std::size_t left = data.size();
    for (; left >= slices; left -= slices, at += slices) {
        std::uint64_t const word = load_le<std::uint64_t>(at) ^ crc;
        crc = 0;
        for (std::size_t i = 0; i < slices; ++i) {
            crc ^= tables[slices - 1 - i][(word >> (8U * i)) & 0xffU];
        }
    }
    for (; left > 0; --left, ++at) {
        crc = (crc >> 8U) ^ tables[0][(crc ^ static_cast<std::uint32_t>(*at)) & 0xffU];
    }
    return ~crc;
}

std::uint32_t crc32c(ByteSpan data, std::uint32_t seed) {
#if defined(__x86_64__)
    // The choice depends on the machine; both versions return identical results.
    if (__builtin_cpu_supports("sse4.2") != 0) {
        return data.size() < 3 * lane_bytes ? in_one_lane(data, seed) : in_three_lanes(data, seed);
    }
#endif
    return crc32c_portable(data, seed);
}

}  // namespace broker
