// The pinned failures of a campaign, which its first shard replays before the first seed.
//
// The manifest lists the pins that existed when the campaign began, so a campaign without their
// results is incomplete, wherever it is resumed or merged.
#pragma once

#include "reports/results/merge.h"
#include "reports/results/results.h"
#include "sim/process/stop_signal.h"

#include <string>
#include <vector>

namespace brokersim {

/// The pinned failures that the manifest lists and that have no replay result yet.
std::vector<std::string> unplayed_pins(const reports::Manifest& manifest,
                                       const reports::Merge& results);

/// Replays every pin that has no result in `results`, including unreadable pins and those added
/// since the campaign began. A pin that the current directory lacks is read from the directory
/// where the campaign began. After `stop`, the remaining pins have no result.
std::vector<reports::PinResult> replay_open_pins(const reports::Manifest& manifest,
                                                 const reports::Merge& results,
                                                 const StopSignal& stop);

}  // namespace brokersim
