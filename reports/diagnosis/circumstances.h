// Circumstances: what a broker was doing when a rule broke, and which fault came last.
#pragma once

#include "reports/diagnosis/diagnosis.h"
#include "reports/diagnosis/timeline.h"

#include <string>

namespace brokersim::reports {

/// "n2 handled a datagram and reached log_truncated; the last fault, 0.120000 s earlier:
/// crash.power on n2". Empty if the timeline shows neither. event: of the failure.
std::string circumstances(const Timeline& timeline, const Failure& failure, std::uint64_t event,
                          std::int64_t time_ns);

}  // namespace brokersim::reports
