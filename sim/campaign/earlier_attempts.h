// What earlier attempts at a part of a campaign did, so that the next one goes on behind them.
#pragma once

#include "reports/results/merge.h"
#include "reports/results/results.h"
#include "sim/campaign/driver.h"

#include <cstdint>

namespace brokersim {

/// Sets `before`, `done`, `rechecked` and `owed_below` from the results of this part. spent_ns: the
/// time that the attempts took.
void continue_after(const reports::Merge& merge, const reports::Manifest& manifest,
                    std::int64_t spent_ns, DriverOptions& options);

}  // namespace brokersim
