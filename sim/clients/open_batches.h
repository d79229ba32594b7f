// Questions about the batches of one partition that have no outcome yet, oldest first.
#pragma once

#include "sim/clients/send_history.h"

#include <algorithm>
#include <deque>
#include <optional>

namespace brokersim {

inline ProducerBatch* find_batch(std::deque<ProducerBatch>& batches, std::uint64_t cookie) {
    auto const at =
        std::find_if(batches.begin(), batches.end(),
                     [cookie](const ProducerBatch& each) { return each.cookie == cookie; });
    return at == batches.end() ? nullptr : &*at;
}

/// Whether the batch at `place` is a retry, and an earlier one went to a former leader.
inline bool retry_would_overtake(const std::deque<ProducerBatch>& batches, std::size_t place,
                                 std::optional<std::uint32_t> leader) {
    auto const batch = batches.begin() + static_cast<std::ptrdiff_t>(place);
    return batch->state == ProducerBatch::State::backing_off &&
           std::any_of(batches.begin(), batch,
                       [leader](const ProducerBatch& earlier) { return earlier.leader != leader; });
}

}  // namespace brokersim
