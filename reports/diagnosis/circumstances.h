// Circumstances: what a broker was doing when a rule broke, and which fault came last.
#pragma once

#include "reports/diagnosis/diagnosis.h"
#include "reports/diagnosis/timeline.h"

#include <string>

namespace brokersim::reports {

/// Returns, for example, "n2 handled a datagram and reached log_truncated; the last fault began
/// 0.120000 s earlier: crash.power on n2"; empty if the timeline shows neither part. event,
/// time_ns: when the failure occurred.
std::string circumstances(const Timeline& timeline, const Failure& failure, std::uint64_t event,
                          std::int64_t time_ns);

}  // namespace brokersim::reports
