// Searches in the open (unfinished) batches of one partition.
#pragma once

#include "sim/clients/send_history.h"

#include <algorithm>
#include <optional>

namespace brokersim {

inline ProducerBatch* find_batch(OpenBatches& batches, std::uint64_t cookie) {
    ProducerBatch* const at = std::ranges::lower_bound(batches, cookie, {}, &ProducerBatch::cookie);
    return at == batches.end() || at->cookie != cookie ? nullptr : at;
}

/// Whether the batch at index `place` is a retry, and an earlier batch went to a former leader.
inline bool retry_would_overtake(const OpenBatches& batches, std::size_t place,
                                 std::optional<std::uint32_t> leader) {
    const ProducerBatch* const batch = &batches[place];
    return batch->state == ProducerBatch::State::backing_off &&
           std::any_of(batches.begin(), batch,
                       [leader](const ProducerBatch& earlier) { return earlier.leader != leader; });
}

}  // namespace brokersim
