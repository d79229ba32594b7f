// The hash that names an entry together with its history.
#include "sim/oracle/disk/folded_log.h"

#include "broker_core/base/hash.h"

namespace brokersim {

std::uint64_t payload_hash_of(broker::ByteSpan payload) {
    __extension__ using Wide = unsigned __int128;
    constexpr std::uint64_t odd = 0x9e3779b97f4a7c15ULL;
    std::uint64_t state = broker::mix64(payload.size());
    const std::byte* at = payload.data();
    const std::byte* const end = at + payload.size() / 16 * 16;
#pragma GCC unroll 4
    for (; at != end; at += 16) {
        Wide const product = Wide{broker::load_le<std::uint64_t>(at) ^ odd} *
                             (broker::load_le<std::uint64_t>(at + 8) ^ state);
        state += static_cast<std::uint64_t>(product) ^ static_cast<std::uint64_t>(product >> 64U);
    }
    return broker::hash_bytes(payload.last(payload.size() % 16), state);
}

std::uint64_t chain_next(std::uint64_t previous, LogIndex index, Term term, bool control,
                         std::uint64_t payload_hash) {
    std::uint64_t state = broker::fold64(previous, index.value());
    state = broker::fold64(state, term.value() * 2 + (control ? 1 : 0));
    return broker::fold64(state, payload_hash);
}

}  // namespace brokersim
