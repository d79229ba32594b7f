// The hash that names an entry together with its history.
#include "sim/oracle/disk/folded_log.h"

#include "broker_core/base/hash.h"

#include <algorithm>
#include <array>

namespace brokersim {

namespace {

constexpr std::size_t block_bytes = 16;

std::uint64_t fold_block(std::uint64_t state, const std::byte* block) {
    __extension__ using Wide = unsigned __int128;
    constexpr std::uint64_t odd = 0x9e3779b97f4a7c15ULL;
    Wide const product = Wide{broker::load_le<std::uint64_t>(block) ^ odd} *
                         (broker::load_le<std::uint64_t>(block + 8) ^ state);
    return state +
           (static_cast<std::uint64_t>(product) ^ static_cast<std::uint64_t>(product >> 64U));
}

}  // namespace

std::uint64_t payload_hash_of(broker::ByteSpan payload) {
    std::uint64_t state = broker::mix64(payload.size());
    const std::byte* at = payload.data();
    const std::byte* const end = at + payload.size() / block_bytes * block_bytes;
#pragma GCC unroll 4
    for (; at != end; at += block_bytes) {
        state = fold_block(state, at);
    }
    // The rest, with zeros behind it: one unaligned load is faster than a copy of unknown length.
    std::array<std::byte, 2 * block_bytes> last{};
    std::size_t const rest = payload.size() % block_bytes;
    if (payload.size() < block_bytes) {
        std::copy_n(at, rest, last.begin() + static_cast<std::ptrdiff_t>(block_bytes - rest));
    } else {
        std::copy_n(at + rest - block_bytes, block_bytes, last.begin());
    }
    return broker::mix64(fold_block(state, last.data() + block_bytes - rest));
}

}  // namespace brokersim
