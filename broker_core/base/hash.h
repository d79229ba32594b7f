// 64-bit mixing functions for seeds, chained values and the rolling hash of a run.
#pragma once

#include "broker_core/base/bytes.h"

#include <bit>
#include <cstdint>
#include <string_view>

namespace broker {

/// The output function of SplitMix64 (Steele, Lea, Flood); a bijection of 64-bit words.
constexpr std::uint64_t mix64(std::uint64_t x) {
    x += 0x9e3779b97f4a7c15ULL;
    x = (x ^ (x >> 30U)) * 0xbf58476d1ce4e5b9ULL;
    x = (x ^ (x >> 27U)) * 0x94d049bb133111ebULL;
    return x ^ (x >> 31U);
}

/// Mixes `word` into `state`. For a fixed word it is a bijection of the state, so no event can
/// erase the history before it.
constexpr std::uint64_t fold64(std::uint64_t state, std::uint64_t word) {
    state = (state ^ word) * 0x9fb21c651e98df25ULL;
    return std::rotl(state, 29) + 0xd6e8feb86659fd93ULL;
}

/// XXH3, which gives the same value on every machine.
std::uint64_t hash_bytes(ByteSpan bytes);

/// Stays by hand: it names the streams of random numbers, and data directories store it as the id
/// of their cluster.
constexpr std::uint64_t hash_text(std::string_view text) {
    std::uint64_t state = 0xcbf29ce484222325ULL;
    for (char const c : text) {
        state = fold64(state, static_cast<unsigned char>(c));
    }
    return mix64(state);
}

}  // namespace broker
