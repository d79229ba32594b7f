// The charts of a run, as SVG elements. Every shape in them has a title that explains it.
#pragma once

#include "reports/diagnosis/futures.h"
#include "reports/diagnosis/timeline.h"
#include "reports/document/document.h"
#include "reports/history/ack_gap.h"
#include "reports/history/send_rates.h"

#include <span>

namespace brokersim::reports {

struct ChartView {
    std::int64_t from_ns = 0;
    std::int64_t to_ns = 0;
    std::optional<std::uint32_t> message = {};  // marks the stations of this message on the brokers
};

/// Which broker led, followed, recovered or was down, the faults, and the violated rules.
std::string run_chart(const Timeline& timeline, const ChartView& view);
/// How far each broker's log of a partition was committed during the whole run.
std::string commit_chart(const Timeline& timeline, std::uint32_t partition);
/// The share of failing futures; its points link to their events in the picture of the run.
std::string futures_chart(const FutureCurve& curve);

/// A fault that took effect.
struct FaultMark {
    std::string label;  // "crash n2"
    std::int64_t from_ns = 0;
    std::int64_t to_ns = 0;
};

/// A section with the longest time without an acknowledgement, and the producers' latency and
/// throughput below the faults. Nothing if no send waited for an acknowledgement.
void write_clients(Document& document, const SendRates& rates, const AckGap& gap,
                   std::span<const FaultMark> faults);

}  // namespace brokersim::reports
