// Restores the progress of earlier attempts at a shard, so that the next attempt continues there.
#pragma once

#include "reports/results/merge.h"
#include "reports/results/results.h"
#include "sim/campaign/driver.h"

#include <cstdint>

namespace brokersim {

/// Sets `before`, `done`, `rechecked` and `reach` in `options` from this shard's results. spent_ns:
/// the time that the earlier attempts took.
void continue_after(const reports::Merge& merge, const reports::Manifest& manifest,
                    std::int64_t spent_ns, DriverOptions& options);

}  // namespace brokersim
