// Indexer: decides when a segment gets its index, and when the index is removed (segment_index.h).
#pragma once

#include "broker_core/wal/index_files.h"
#include "broker_core/wal/segments.h"

#include <cstdint>
#include <deque>
#include <set>

namespace broker::wal {

struct Reading;

/// Only large segments are worth an index, and only a disk that knows when the machine started can
/// use one.
bool uses_indexes(const LogEnv& env);

class Indexer {
public:
    Indexer(const LogEnv& env, const Segments& segments, Garbage& garbage)
        : env_{env},
          segments_{segments},
          garbage_{garbage},
          builder_{env.disk.page_file()},
          files_{env.partition, env.identity, env.disk, env.ops} {}

    /// Takes the indexes that recovery found or built. Requires that the segments are restored.
    void restore(Reading& reading);
    /// The recovered log is durable: writes the read mark and the indexes that it lacks.
    void on_log_open(DiskSpace space);

    /// header: the first sector of the segment that receives the next frames.
    void begin_segment(ByteSpan header);
    void add_frame(std::uint64_t offset, const FrameHeader& frame, ByteSpan payload) {
        if (enabled_) {
            builder_.add(offset, frame.flags, frame.index, frame.term, payload,
                         static_cast<std::uint32_t>(payload.size()));
        }
    }
    /// The segment has all its frames, but they are not synced yet. end, chain: of the last frame.
    void seal(SegmentId segment, std::uint64_t end, std::uint32_t chain);
    /// Writes the sealed indexes up to that of the active segment, which must be completely synced.
    void write_sealed(DiskSpace space);
    /// An installed base replaced the segments.
    void discard_sealed() { sealed_.clear(); }
    /// No further frames will be added.
    void stop() { enabled_ = false; }
    /// The segment has left the log.
    void remove(SegmentId segment);
    /// A read found damage. The next start must find it too, so it must not use the indexes.
    void withdraw();

    /// Returns whether the operation belongs to one of the files.
    bool on_disk_done(const DiskDone& done);
    [[nodiscard]] const IndexFiles& files() const { return files_; }

private:
    struct SealedIndex {
        SegmentId segment;
        PagedList<std::byte> content;
    };

    const LogEnv& env_;
    const Segments& segments_;
    Garbage& garbage_;
    bool enabled_ = false;
    IndexBuilder builder_;            // of the segment that frames are appended to
    std::deque<SealedIndex> sealed_;  // wait until their segments are synced
    IndexFiles files_;
    std::set<SegmentId> indexed_;  // the segments of the log that have an index file
};

}  // namespace broker::wal
