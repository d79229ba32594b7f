// One 64 x 64 bit multiplication per block, in two independent lanes that the processor can
// overlap.
#include "sim/engine/content_hash.h"

#include <algorithm>
#include <array>

namespace brokersim {
namespace {

constexpr std::size_t block_bytes = 16;
constexpr std::uint64_t odd = 0x9e3779b97f4a7c15ULL;

std::uint64_t fold_block(std::uint64_t state, const std::byte* block) {
    __extension__ using Wide = unsigned __int128;
    Wide const product = Wide{broker::load_le<std::uint64_t>(block) ^ odd} *
                         (broker::load_le<std::uint64_t>(block + 8) ^ state);
    return state +
           (static_cast<std::uint64_t>(product) ^ static_cast<std::uint64_t>(product >> 64U));
}

[[gnu::noinline]] std::uint64_t fold_padded(std::uint64_t state, broker::ByteSpan bytes) {
    std::array<std::byte, 2 * block_bytes> blocks{};
    std::ranges::copy(bytes, blocks.begin());
    return fold_block(fold_block(state, blocks.data()), blocks.data() + block_bytes);
}

}  // namespace

std::uint64_t content_hash(broker::ByteSpan bytes) {
    constexpr std::size_t step_bytes = 2 * block_bytes;
    std::uint64_t left = (bytes.size() + 1) * 0xbf58476d1ce4e5b9ULL;
    if (bytes.size() < step_bytes) {
        return fold_padded(left, bytes);
    }
    std::uint64_t right = left * odd;
    // The last iteration reads the final bytes of the input, and may overlap the previous
    // iteration.
    const std::byte* const last = bytes.data() + bytes.size() - step_bytes;
    for (const std::byte* at = bytes.data(); at < last; at += step_bytes) {
        left = fold_block(left, at);
        right = fold_block(right, at + block_bytes);
    }
    return fold_block(left, last) ^ fold_block(right, last + block_bytes);
}

}  // namespace brokersim
