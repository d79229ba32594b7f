// Throughput and latency of the producers, in equal slices of a run's time.
#pragma once

#include "reports/history.h"

#include <cstdint>
#include <string_view>
#include <vector>

namespace brokersim::reports {

struct SendRates {
    /// The sends that ended in one slice. Sends with acks=0 do not count.
    struct Slice {
        std::uint64_t acked = 0;   // messages
        std::uint64_t failed = 0;  // messages that failed, or whose outcome is unknown
        /// From a send to its acknowledgement, with all retries; 0 without an acknowledgement.
        std::int64_t median_latency_ns = 0;
        std::int64_t max_latency_ns = 0;
    };

    std::int64_t slice_ns = 1;
    std::vector<Slice> slices;   // up to the last send that ended; at most 120
    std::int64_t origin_ns = 0;  // where the first slice begins
};

/// Measures the sends to one partition. Requires times in the history.
[[nodiscard]] SendRates send_rates(const History& history, std::string_view partition,
                                   std::int64_t origin_ns = 0);

}  // namespace brokersim::reports
