// Writer: encodes entries and truncations as frames, assigns their positions, and collects them in
// groups for GroupCommit.
//
// A group closes when it is full, when the idle disk expects no further batch, or when its window
// has passed. A frame that does not fit closes the
// group and starts the next segment, whose header records where this one ends.
#pragma once

#include "broker_core/wal/group_commit.h"
#include "broker_core/wal/indexer.h"
#include "broker_core/wal/places.h"

#include <cstdint>

namespace broker::wal {

class Writer {
public:
    Writer(const LogEnv& env, Progress& progress, GroupCommit& commit, NextSegments& next,
           Indexer& indexer)
        : env_{env},
          progress_{progress},
          commit_{commit},
          next_{next},
          indexer_{indexer},
          positions_{env.disk.page_file()} {}

    /// Takes over the positions and the end of a recovered log.
    void restore(RecoveredLog& log, const Base& base);
    /// Begins the first segment of this start. Its header defines the end of the old one, and it
    /// receives a copy of the frames that are not proven durable. floor: see SegmentHeader.
    void copy_tail(const RecoveredLog& log, Term floor);

    void append(Time now, LogEnd entry, bool control, ByteSpan payload);
    /// Removes the entries after `kept`, with a frame in a group of its own that is synced at once.
    void truncate(Time now, LogEnd kept);
    /// Discards the log, and begins a new chain of segments after an installed base.
    void restart(LogEnd base);
    /// Begins a segment so that the active one can be removed. Requires that a base covers the log.
    void rotate_behind_base();
    /// A base covers the entries up to this one.
    void forget_to(LogIndex index) { positions_.forget_to(index); }
    /// No further frame follows in this segment.
    void seal_index() { indexer_.seal(header_.segment, offset_, chain_); }

    /// Does nothing if no group is open.
    void close_group();
    /// Closes the open group if it need not wait for further batches. Requires has_open_group().
    void maybe_close_group(Time now);
    [[nodiscard]] std::uint32_t open_frames() const { return group_.frames; }
    [[nodiscard]] bool has_open_group() const { return open_frames() > 0; }
    [[nodiscard]] bool is_group_full() const {
        return open_frames() >= env_.tuning.group_max_batches ||
               group_.bytes.size() >= env_.tuning.group_max_bytes;
    }
    /// When the window of the open group ends.
    [[nodiscard]] Time deadline() const {
        return has_open_group() && env_.tuning.group_window != Duration{}
                   ? group_opened_at_ + env_.tuning.group_window
                   : Time::never();
    }

    /// The end of the last frame: in its segment, and in the log.
    [[nodiscard]] std::uint64_t offset() const { return offset_; }
    [[nodiscard]] WalPosition end() const { return header_.base + offset_; }
    [[nodiscard]] bool segment_has_frames() const { return offset_ > segment_header_bytes; }
    [[nodiscard]] const FramePositions& positions() const { return positions_; }
    [[nodiscard]] const WriteMetrics& metrics() const { return commit_.metrics(); }

private:
    void encode(Time now, FrameHeader frame, ByteSpan payload, LogEnd before);
    [[nodiscard]] bool group_due(Time now) const;
    Group finish_group();
    [[nodiscard]] SegmentHeader next_header(LogEnd before) const;
    void rotate(std::uint64_t payload_bytes, LogEnd before, LogIndex behind_base);
    void begin_segment(const SegmentHeader& header, std::uint64_t payload_bytes,
                       LogIndex behind_base);
    Bytes move_to(const SegmentHeader& header);

    const LogEnv& env_;
    Progress& progress_;
    GroupCommit& commit_;
    NextSegments& next_;
    Indexer& indexer_;
    FramePositions positions_;

    SegmentHeader header_;      // of the segment that receives the next frame
    std::uint64_t offset_ = 0;  // the end of the last frame there
    std::uint32_t chain_ = 0;   // FrameHeader::previous of the next frame

    Group group_;  // open; Invariant: it ends at offset_, unless it is empty.
    Time group_opened_at_;
    std::uint64_t last_frame_at_ = 0;  // in group_.bytes
    std::uint32_t previous_group_frames_ = 0;
};

}  // namespace broker::wal
