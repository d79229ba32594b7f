// Finds the segments that make up a log: each header names its predecessor.
#pragma once

#include "broker_core/base/result.h"
#include "broker_core/wal/base_file.h"
#include "broker_core/wal/hard_state.h"
#include "broker_core/wal/segment_scan.h"

#include <string>
#include <vector>

namespace broker::wal {

/// Segments of a log, the first one first.
using Chain = std::vector<const SegmentScan*>;

/// The segments from first to last, linked by their headers; empty if one is missing. The names of
/// segments outside the chain are added to `stale`, whatever the state of their files.
Result<Chain> chain_of(const std::vector<SegmentScan>& segments, const DiskIdentity& identity,
                       PartitionId partition, const Base& base, std::vector<std::string>& stale);

/// The chain that ends with the newest segment from which readable headers lead back to the base.
Chain readable_chain(const std::vector<SegmentScan>& segments, const DiskIdentity& identity,
                     PartitionId partition, const Base& base);

}  // namespace broker::wal
