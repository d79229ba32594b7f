// Where the files of a partition are damaged, for the operator who has to look at the disk.
#pragma once

#include "broker_core/env/disk.h"
#include "broker_core/wal/hard_state.h"

#include <optional>
#include <string>

namespace broker::server {

struct DamagedPlace {
    std::string file;
    /// Of the first frame, header or slot that is not as it was written; the wrong byte is in it.
    std::uint64_t offset = 0;
};

/// The first damaged place, in the order of the log. Call it before the log changes its files.
/// A missing newest segment is damaged at byte 0. nullopt: another whole file is missing.
std::optional<DamagedPlace> find_damage(Disk& disk, const wal::DiskIdentity& identity,
                                        PartitionId partition);

}  // namespace broker::server
