// Restores the progress of earlier attempts at a shard, so that the next attempt continues there.
#pragma once

#include "reports/results/merge.h"
#include "reports/results/results.h"
#include "sim/campaign/driver.h"

#include <cstdint>

namespace brokersim {

/// Fills the fields of `options` that describe earlier attempts (`before`, `done`, `rechecked`,
/// `reach`) from this shard's results. spent_ns: the time that those attempts took.
void continue_after(const reports::Merge& merge, const reports::Manifest& manifest,
                    std::int64_t spent_ns, DriverOptions& options);

}  // namespace brokersim
