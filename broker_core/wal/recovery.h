// Recovery: determines what the files of one partition still prove after a crash.
//
// Order: base, segment chain, then frames. The chain is followed backwards from the segment with
// the largest id. Each segment header defines where its predecessor ends; bytes after that end are
// ignored. The chain ends at the very first segment, or where the base covers everything before.
//
//   where the first bad frame is found                            | verdict
//   --------------------------------------------------------------+---------------------------
//   no segment begins at or before the first entry after the base | damaged
//   the log lacks the last entry of the base                      | damaged; base installed: void
//   before the defined end of a segment that has a successor      | damaged: it was sealed
//   a segment with a successor is missing or has a bad header     | damaged
//   the hard state names a segment after the last one             | damaged: that one is missing
//   a segment outside the chain, in any state                     | stale: removed
//   last segment, a later valid frame claims it durable (frontier)| damaged: it was durable
//   last segment, before the synced end in the hard state         | damaged: it was durable
//   last segment, with an unreadable sector there or after it     | damaged: may have been durable
//   last segment, no such frame                                   | torn tail: truncated here
//   last segment, only zeros after it                             | clean end
//
// "Bad" means any of: invalid header checksum (which covers position and length), payload checksum
// or chain; an index out of sequence; a decreasing term; an unreadable sector.
// "Void": the leader's snapshot replaced a log that contradicts it or ends before it; none of that
// log is valid any more. Its segments stay until the new log has one, so a gap is always damage.
// "Damaged": entries are lost that may have been acknowledged. salvage_log() continues with the
// entries before the damage; boot.cpp defines when that is allowed, and when the log does not
// start.
//
// Frames before the first bad one that no frontier proves durable may exist only in the page cache.
// The log copies them into a new segment before it acknowledges anything. If nothing else remains
// of the last segment, the new one replaces it. So it does if the last segment is small, with a
// copy of all its frames: otherwise each restart would leave another segment.
//
// An incarnation that ended early leaves most of its last segment unwritten. That space is given
// back (UnusedEnd). Only zeros after the last frame are cut off, and zeros there prove nothing:
// whether a power loss keeps the truncation or not, and whether the new segment exists by then or
// not, every later recovery finds the same log and the same evidence of damage.
//
// Sources: the tail rule after leveldb's log_reader; the distinction between a torn tail and damage
// after protocol-aware recovery (Alagappan et al., FAST'18), with the synced end and the
// frontiers as witnesses.
#pragma once

#include "broker_core/base/entry_heads.h"
#include "broker_core/base/result.h"
#include "broker_core/wal/base_file.h"
#include "broker_core/wal/frame.h"
#include "broker_core/wal/hard_state.h"
#include "broker_core/wal/places.h"
#include "broker_core/wal/recovery_report.h"
#include "broker_core/wal/segment_scan.h"

#include <cstdint>
#include <string>
#include <vector>

namespace broker::wal {

struct RecoveredEntry {
    LogIndex index;
    Term term;
    bool control = false;
    Bytes payload;                 // complete, or only its head
    FramePosition place = {};      // where it was read from
    std::uint32_t shed_bytes = 0;  // payload bytes that are missing here
};

/// A frame to be copied into the new segment.
struct CopiedFrame {
    std::uint16_t flags = 0;  // entry, truncate, control
    LogIndex index;
    Term term;
    Bytes payload;
};

/// A segment with a durable name, and the first entry it may hold.
struct LinkedSegment {
    SegmentId id;
    LogIndex first_index;
};

/// A segment whose file is longer than its content: space that was allocated and never written.
struct UnusedEnd {
    std::string name;
    std::uint64_t needed = 0;  // bytes; only zeros follow
};

struct RecoveredLog {
    // Contiguous, from the base on, truncations applied: first the heads of those entries that were
    // read from packed frames, with their positions, then the others.
    EntryHeads heads;
    FramePositions head_places;
    std::vector<RecoveredEntry> entries;
    std::vector<LinkedSegment> segments;  // of the chain, in log order
    std::vector<CopiedFrame> copied;
    SegmentHeader fresh;              // the header of the new segment that continues the log
    std::vector<std::string> stale;   // files outside the chain, to be removed
    std::vector<std::string> copies;  // those that a salvage made, with only frames of the chain
    std::string superseded;           // segment that the new one replaces; empty: none
    std::vector<UnusedEnd> unused;    // of `segments`
    RecoveryReport report;
};

inline LogIndex last_index_of(const RecoveredLog& log, const Base& base) {
    return base.index + log.heads.size() + log.entries.size();
}

inline Term last_term_of(const RecoveredLog& log, const Base& base) {
    if (!log.entries.empty()) {
        return log.entries.back().term;
    }
    return log.heads.empty() ? base.term : log.heads.back().term;
}

/// Moves the heads to the other entries, for callers that want all entries alike.
void unpack_heads(RecoveredLog& log);

/// Whether the segment ends, whole, where its successor begins.
bool joins(const SegmentScan& segment, const SegmentHeader& successor);

/// Recovers the log of one partition from its segments (in any order, without temporary files).
/// largest_id: the largest segment id found on the disk, temporary files included. slot: for the
/// synced end. small_bytes: a last
/// segment of at most this size is replaced. pages: for the heads, as for PagedList. Errors:
/// damaged (see the table; nothing is changed), foreign (another cluster, node or disk).
Result<RecoveredLog> recover_log(const std::vector<SegmentScan>& segments,
                                 const DiskIdentity& identity, PartitionId partition,
                                 SegmentId largest_id, const Base& base = {},
                                 const HardStateSlot& slot = {}, std::uint64_t small_bytes = 0,
                                 PageFile* pages = nullptr);

/// Recovers what a log that recover_log() calls damaged still proves: the entries before the first
/// damage. The log did once consist of these entries, though some may have been truncated since.
/// The segment with the last of them is neither appended to nor kept: a new segment replaces it,
/// with a copy of its entries. All later segments are stale. If no segment connects to the base,
/// only the base remains. nullopt: the payloads to copy are not complete. pages: as for PagedList.
std::optional<RecoveredLog> salvage_log(const std::vector<SegmentScan>& segments,
                                        const DiskIdentity& identity, PartitionId partition,
                                        SegmentId largest_id, const Base& base = {},
                                        PageFile* pages = nullptr);

}  // namespace broker::wal
