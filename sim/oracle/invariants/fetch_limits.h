// B7.limit: only the first batch of a fetch response may exceed its limits (KIP-74).
#pragma once

#include "broker_core/partition/record_batch.h"
#include "broker_core/protocol/fetch.h"
#include "sim/oracle/invariants/violation.h"

#include <algorithm>
#include <cstdint>

namespace brokersim {

struct FetchLimits {
    std::uint64_t partition_bytes = 0;
    std::uint64_t response_bytes = 0;
};

/// The size of the batch at the front; 0: there is no whole one.
inline std::uint64_t first_batch_bytes(broker::ByteSpan records) {
    if (records.size() < broker::partition::batch_header_size_bytes) {
        return 0;
    }
    std::int32_t const length =
        std::max(broker::partition::RecordBatchView{records}.length_bytes(), 0);
    std::uint64_t const size =
        broker::partition::batch_length_overhead_bytes + static_cast<std::uint64_t>(length);
    return size <= records.size() ? size : 0;
}

void check_fetch_limits(Violations& violations, std::uint32_t node,
                        const broker::protocol::FetchResponse& response, FetchLimits limits);

}  // namespace brokersim
