// Client chart: the latency and throughput of a run's producers over time, below its faults.
#pragma once

#include "reports/history/ack_gap.h"
#include "reports/history/send_rates.h"

#include <cstdint>
#include <span>
#include <string>

namespace brokersim::reports {

/// A fault that took effect.
struct FaultMark {
    std::string label;  // "crash n2"
    std::int64_t from_ns = 0;
    std::int64_t to_ns = 0;
};

/// A section of a page, with the longest time without an acknowledgement and the chart. Empty if no
/// send waited for an acknowledgement.
std::string client_section(const SendRates& rates, const AckGap& gap,
                           std::span<const FaultMark> faults);

}  // namespace brokersim::reports
