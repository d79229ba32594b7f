// Adds up the batches of a response.
#include "sim/oracle/invariants/fetch_limits.h"

#include <fmt/core.h>

namespace brokersim {

void check_fetch_limits(Violations& violations, std::uint32_t node,
                        const broker::protocol::FetchResponse& response, FetchLimits limits) {
    std::uint64_t all_bytes = 0;
    std::uint64_t all_batches = 0;
    std::uint64_t in_large_parts = 0;  // batches
    for (const broker::protocol::FetchTopicResponse& topic : response.topics) {
        for (const broker::protocol::FetchPartitionResponse& part : topic.partitions) {
            std::uint64_t bytes = 0;
            std::uint64_t batches = 0;
            broker::ByteSpan records = part.records;
            while (std::uint64_t const size = first_batch_bytes(records)) {
                // The broker counts a control batch with the size of its entry.
                bytes += broker::partition::RecordBatchView{records}.is_control() ? 0 : size;
                ++batches;
                records = records.subspan(size);
            }
            all_bytes += bytes;
            all_batches += batches;
            in_large_parts += bytes > limits.partition_bytes ? batches : 0;
        }
    }
    violations.checked(Rule::b7);
    if (in_large_parts > 1 || (all_bytes > limits.response_bytes && all_batches > 1)) {
        violations.add("B7.limit", node, [&] {
            return fmt::format(
                "n{} served {} bytes in {} batches, with limits of {} per partition and {} in all",
                node, all_bytes, all_batches, limits.partition_bytes, limits.response_bytes);
        });
    }
}

}  // namespace brokersim
