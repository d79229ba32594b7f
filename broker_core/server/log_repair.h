// Repairs of a log's files, before the recovery, for a partition that goes on without other
// replicas. They never give a damaged replica its vote back: only forced_leaders.h does.
#pragma once

#include "broker_core/env/log.h"
#include "broker_core/server/blocking_disk.h"
#include "broker_core/server/config.h"
#include "broker_core/server/damage.h"
#include "broker_core/server/manifest.h"

#include <optional>
#include <vector>

namespace broker::server {

/// A partition that --accept-loss applies to, and what its files showed before the recovery.
struct AcceptedLoss {
    PartitionId partition;
    std::optional<DamagedPlace> damage;
    bool is_restored = false;  // a start had cut the log, and restored files make it whole again
};

/// Uses the files that an operator has restored, raises an outdated term, and copies the segments
/// that will be given up, in the partitions that config.repairs names. Leaves a log alone if it
/// cannot be read: the recovery reports why. Errors: no_space, io_error.
Result<std::vector<AcceptedLoss>> repair_logs(const ServerConfig& config, const Manifest& manifest,
                                              BlockingDisk& files, Log& log);

}  // namespace broker::server
