// LogEnv: the settings and devices that all parts of one log use. It holds no state of the log.
#pragma once

#include "broker_core/base/probes.h"
#include "broker_core/base/tuning.h"
#include "broker_core/env/disk.h"
#include "broker_core/wal/hard_state.h"

#include <cstdint>

namespace broker::wal {

struct LogEnv {
    WalTuning tuning;
    DiskIdentity identity;
    PartitionId partition;
    Disk& disk;
    OpIds& ops;
    Probes& probes;
};

/// While space is lacking, the log writes no index (space.cpp).
enum class DiskSpace : std::uint8_t { enough, lacking };

}  // namespace broker::wal
