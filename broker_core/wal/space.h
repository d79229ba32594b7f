// Space: tells whether the log is short of disk space, and how it recovers from that.
//
//   half of the segment is used     -> the spare file for the next segment is allocated
//   the disk rejects a new file     -> short of space: the broker rejects new records, and accepts
//                                      from its leader only entries that fit. The rest of the
//                                      segment is kept for essential frames: truncations,
//                                      elections, a new log start
//   every space_interval            -> the directory is synced, which releases the space of removed
//                                      files, and every rejected operation is retried.
//                                      The first segment of a start, or behind a base, asks for
//                                      half as much each time
//   frames wait for a segment       -> it borrows what they need from the disk's reserve: the entry
//                                      that moves the log start can only follow them. The log stays
//                                      short of space until a segment finds free space
//   a base covers the whole log     -> a new segment replaces the one in use
//   all operations succeeded        -> normal operation
//   a clean stop                    -> the spare file is removed, and the segment ends with its
//                                      last frame
//
// Frames that need a segment without space wait in memory, and so do the promises on them. Term and
// vote have had their space since the start (hard_state.h).
#pragma once

#include "broker_core/wal/writer.h"

#include <cstdint>

namespace broker::wal {

class Space {
public:
    Space(const LogEnv& env, const Writer& writer, const GroupCommit& commit, NextSegments& next,
          Garbage& garbage)
        : env_{env}, writer_{writer}, commit_{commit}, next_{next}, garbage_{garbage} {}

    /// True from a rejected operation until all have succeeded, the last without the reserve.
    [[nodiscard]] bool is_short() const { return state_ == DiskSpace::lacking; }
    [[nodiscard]] DiskSpace state() const { return state_; }
    /// Whether this many entries with this many payload bytes fit into the space already allocated.
    /// Always true while the log is not short of space, or keeps files that new entries release.
    [[nodiscard]] bool has_room_for(std::uint64_t entries, std::uint64_t payload_bytes) const;
    /// Whether the reserve of the disk has space for them, and for those that wait already.
    [[nodiscard]] bool can_borrow_for(std::uint64_t entries, std::uint64_t payload_bytes) const;
    /// Whether it is time to allocate the spare file.
    [[nodiscard]] bool needs_spare() const {
        return !next_.spare() && (writer_.offset() >= next_.last_size_bytes() / 2 || borrowed_);
    }

    /// Decides after a completion whether the log is short of space. other_files: the verdict for
    /// all files but segments.
    void update(Time now, DiskSpace other_files);
    [[nodiscard]] Time deadline() const {
        return directory_sync_ == OpId{} ? reclaim_at_ : Time::never();
    }
    /// Collects garbage and syncs the directory. Requires that deadline() has passed.
    void reclaim(Time now);
    /// Returns whether the operation is that sync. The caller then retries the rejected operations.
    bool on_disk_done(const DiskDone& done);
    [[nodiscard]] bool failed() const { return failed_; }

    // Steps before such a retry.

    void borrow_for_waiting_frames();
    /// A new segment will replace the one that took space from the reserve.
    void end_loan() { borrowed_ = false; }
    /// Removes superseded segments and shrinks the new one: a small segment is enough to vote and
    /// to serve existing records.
    void make_room_for_boot();
    /// A small segment is also enough to remove the segments that a base has replaced.
    void shrink_segment_behind_base();

private:
    const LogEnv& env_;
    const Writer& writer_;
    const GroupCommit& commit_;
    NextSegments& next_;
    Garbage& garbage_;
    DiskSpace state_ = DiskSpace::enough;
    bool borrowed_ = false;  // from the disk's reserve, and no segment has found free space since
    bool failed_ = false;
    Time reclaim_at_ = Time::never();  // Invariant: never, unless is_short().
    OpId directory_sync_;              // in flight; 0: none
};

}  // namespace broker::wal
