// The findings of one log's recovery, for the operator and for the report of a run.
#pragma once

#include "broker_core/base/ids.h"

#include <cstdint>

namespace broker::wal {

struct RecoveryReport {
    PartitionId partition;
    std::uint64_t frames_kept = 0;    // valid and proven durable: left in place
    std::uint64_t frames_copied = 0;  // valid, and written again into the new segment
    std::uint64_t bytes_cut = 0;      // of the tail, up to the last nonzero byte
    bool torn = false;                // the truncated tail was not empty
    std::uint64_t files_refused = 0;  // outside the chain or incomplete: removed
    bool clean_stop = false;          // a clean-shutdown mark matches the end of the log
    bool replaced = false;            // the log was void, replaced by an installed base
    bool damaged = false;             // entries are lost that may have been acknowledged
    LogIndex base;                    // last entry of the base; 0: none
    bool awaits_repair = false;       // of this damage, or of one that an earlier start found
};

}  // namespace broker::wal
