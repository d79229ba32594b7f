// Reads of log entries from the files, for requests that need more of them than memory holds.
#pragma once

#include "broker_core/broker/awaited.h"
#include "broker_core/broker/replica.h"

#include <vector>

namespace broker {

/// The entries that a request reads from the files, by the first index of each read.
using DiskReads = Awaited<LogIndex, std::vector<wal::RecoveredEntry>>;

/// Returns about max_bytes of entries from `first` on, of which memory holds only the batch
/// headers; nullptr: the read is in flight.
const std::vector<wal::RecoveredEntry>* read_from_disk(DiskReads& reads, Replica& replica,
                                                       LogIndex first, std::uint64_t max_bytes);
/// Moves the entries of those finished reads that `reads` has begun into it.
void take_finished(DiskReads& reads, PartitionId partition,
                   std::vector<wal::EntriesRead>& finished);

}  // namespace broker
