// Splits the records of a fetch into batches.
#pragma once

#include "broker_core/partition/record_batch.h"

#include <algorithm>
#include <optional>
#include <utility>

namespace brokersim {

/// Removes the batch at the front, and returns it; nothing: there is no whole one.
inline std::optional<broker::ByteSpan> take_batch(broker::ByteSpan& records) {
    if (records.size() < broker::partition::batch_header_size_bytes) {
        return std::nullopt;
    }
    std::int32_t const length =
        std::max(broker::partition::RecordBatchView{records}.length_bytes(), 0);
    std::uint64_t const size =
        broker::partition::batch_length_overhead_bytes + static_cast<std::uint64_t>(length);
    if (size > records.size()) {
        return std::nullopt;
    }
    return std::exchange(records, records.subspan(size)).first(size);
}

}  // namespace brokersim
