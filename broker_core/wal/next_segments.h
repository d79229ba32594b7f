// NextSegments: the segment files that do not receive writes yet.
//
// A new segment is written under a temporary name. It is renamed, and the directory synced, only
// when its predecessor is completely synced; then it joins the log (segments.h).
//
// The space of a segment is allocated before its first frame is written, normally ahead of time as
// the spare file. So on a full disk only the creation of a file fails, while the segment in use
// still has room for the frames that a log must always accept (space.cpp).
#pragma once

#include "broker_core/wal/fresh_file.h"
#include "broker_core/wal/garbage.h"

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <vector>

namespace broker::wal {

/// Left in a segment that had to shrink, for elections and for the entry that moves the log start.
inline constexpr std::uint64_t essential_room_bytes = 32 << 10;

struct SegmentFile {
    SegmentId id;
    FreshFile file;
    LogIndex first_index;
    LogIndex behind_base;      // the base that covers all entries before this segment; 0: none
    std::uint64_t length = 0;  // of its content, once it has a successor
    OpId directory_sync = {};  // 0: not submitted
    bool linked = false;       // its name is durable
};

class NextSegments {
public:
    NextSegments(const LogEnv& env, Garbage& garbage) : env_{env}, garbage_{garbage} {}

    /// Starts to create a segment that begins with `content`, from the spare file if there is one.
    void add(const SegmentHeader& header, std::uint64_t size_bytes, ByteSpan content,
             LogIndex behind_base = {});
    /// In log order.
    [[nodiscard]] const std::deque<SegmentFile>& queue() const { return queue_; }
    /// The limit for frames in the segment that was added last, even if it has left the queue.
    [[nodiscard]] std::uint64_t last_size_bytes() const { return last_size_bytes_; }
    /// Takes the next step towards a durable name for the first segment; returns whether it has
    /// one. Requires that the segment may become visible.
    bool link_first();
    /// For the first segment of a start, whose directory sync boot.cpp submits.
    void rename_first() { queue_.front().file.rename(); }
    SegmentFile take_first();
    /// An installed base replaced the log: each queued segment becomes garbage once it is idle.
    void abandon();

    /// The file for the segment after the last one: space allocated, no content yet.
    [[nodiscard]] const std::optional<FreshFile>& spare() const { return spare_; }
    void maybe_create_spare();
    /// For a clean stop: removes the spare file, and creates no other.
    void release_spare();

    /// Returns whether the operation belongs to one of these files.
    bool on_disk_done(const DiskDone& done);
    [[nodiscard]] bool failed() const { return failed_; }
    /// Whether no segment is queued, the spare file is at rest, and no file is being renamed.
    [[nodiscard]] bool idle() const;
    [[nodiscard]] bool has_operation_in_flight() const;

    // A full disk. `end`: the offset at which the frames of the last segment end.

    [[nodiscard]] bool lacks_space() const;
    void retry_rejected();
    /// The space that the queued segments still need for their frames.
    [[nodiscard]] std::uint64_t lacking_bytes(std::uint64_t end) const;
    /// Lowers the rejected allocations to what their frames need. Returns whether it also retried
    /// one on the disk's reserve.
    bool borrow(std::uint64_t end);
    /// Halves the allocation of the only queued segment, if it was rejected. Returns whether the
    /// segment is now small enough to draw on the disk's reserve.
    bool shrink_only_segment(std::uint64_t end);

private:
    bool on_segment_done(SegmentFile& segment, const DiskDone& done);
    void close_abandoned();
    [[nodiscard]] std::uint64_t least_size_of(const SegmentFile& segment, std::uint64_t end) const;

    const LogEnv& env_;
    Garbage& garbage_;
    std::deque<SegmentFile> queue_;
    std::optional<FreshFile> spare_;      // Invariant: only while the queue is empty.
    std::vector<SegmentFile> abandoned_;  // each with an operation in flight
    SegmentId last_id_;
    std::uint64_t last_size_bytes_ = 0;
    bool stopping_ = false;
    bool failed_ = false;
};

}  // namespace broker::wal
