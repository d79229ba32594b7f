// Reads the files of one partition, as often as it takes to rely on the result.
//
// A read may return wrong data once although the media are intact: recovery would truncate an
// intact tail or accept an outdated vote. So a doubtful result is read again, a limited number of
// times, until a result is not doubtful or two reads are identical. The page cache would repeat
// wrong data, so each further read comes from the media. If more than the tail is in doubt, segment
// indexes no longer stand for their segments. An outdated hard state raises no doubt, so that file
// is always read twice.
#pragma once

#include "broker_core/base/probes.h"
#include "broker_core/wal/clean_mark.h"
#include "broker_core/wal/recovery.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace broker::wal {

/// An index to be written.
struct MissingIndex {
    SegmentId segment;
    PagedList<std::byte> content;
};

/// What a sound log has of segment indexes.
struct FoundIndexes {
    bool marked = false;          // the ReadMark is of this start of the machine
    std::set<SegmentId> present;  // segments of which the disk has an index
    std::vector<MissingIndex> missing;
    SegmentId last_unread;  // the newest segment for which an index stands; 0: none
};

/// The meaning of a partition's files.
struct Reading {
    std::vector<std::string> temporary;
    std::vector<std::string> damaged_bases;
    std::vector<LogIndex> bases;  // ascending
    bool mark_found = false;
    std::optional<CleanMark> mark;
    Base base;
    HardStateSlot slot;
    bool lacks_slot = false;  // a hard state of format 1 has lost a slot, which may be the newer
    RecoveredLog log;
    /// The files are not as a clean stop leaves them: a torn tail, damage, an unreadable mark.
    bool doubtful = false;
    FoundIndexes indexes;
    /// The log is damaged, and the payloads that salvage_log() needs were not kept.
    bool lacks_payloads = false;
    Term segment_floor;       // the largest in the headers of segments
    SegmentId last_original;  // all later segments have a floor

    /// The term that the hard state had reached before the other files were written.
    [[nodiscard]] Term proven_term() const {
        return std::max(last_term_of(log, base),
                        segment_floor == Term{} ? Term{} : segment_floor.next());
    }
};

struct ReadingLimits {
    std::uint64_t newest_bytes;          // of payloads that stay complete
    std::uint64_t index_bytes;           // smaller segments get no index
    std::uint64_t small_bytes;           // a smaller last segment is replaced (recover_log)
    std::uint64_t segment_bytes;         // that the log allocates for a segment
    bool trust_clean_stop;               // see WalTuning
    SegmentId last_segment{UINT64_MAX};  // later ones are left out
    bool uses_indexes = true;            // false: it reads every segment, for its payloads
};

/// Errors: damaged, if the log cannot start (boot.cpp); foreign; io_error.
Result<Reading> read_log(Disk& disk, const DiskIdentity& identity, PartitionId partition,
                         const ReadingLimits& limits, Probes& probes);

}  // namespace broker::wal
