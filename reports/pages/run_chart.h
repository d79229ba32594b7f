// Run chart: an SVG drawing over virtual time of which broker led, followed, recovered or was down,
// which rules were violated, and how far logs were committed.
#pragma once

#include "reports/diagnosis/timeline.h"

#include <cstdint>
#include <optional>
#include <string>

namespace brokersim::reports {

struct ChartView {
    std::int64_t from_ns = 0;
    std::int64_t to_ns = 0;                // > from_ns
    std::optional<std::uint32_t> message;  // marks the stations of this message on the brokers
};

/// The time from the start of the run to its last event.
ChartView whole_run(const Timeline& timeline);

/// An SVG element. Every shape in it has a title that explains it.
std::string run_chart(const Timeline& timeline, const ChartView& view);

/// How far each broker's log of a partition was committed, as an SVG element.
std::string commit_chart(const Timeline& timeline, std::uint32_t partition, const ChartView& view);

}  // namespace brokersim::reports
