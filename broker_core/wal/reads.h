// Reads: reads entries back for the caller, and scrubs in the background those that the start took
// from segment indexes without checking them (segment_index.h).
#pragma once

#include "broker_core/wal/log_reader.h"
#include "broker_core/wal/outbox.h"
#include "broker_core/wal/segments.h"

#include <cstdint>

namespace broker::wal {

class Reads {
public:
    Reads(const LogEnv& env, const FramePositions& positions, const Segments& segments,
          Outbox& outbox)
        : env_{env},
          positions_{positions},
          segments_{segments},
          outbox_{outbox},
          reader_{env.partition, env.disk, env.ops, env.probes} {}

    /// See LogReader::begin(). The result appears in Output::read.
    std::uint64_t begin(LogIndex first, LogIndex last, std::uint64_t max_bytes) {
        return reader_.begin(positions_, first, last, max_bytes);
    }
    /// Returns whether the operation is a read of this log.
    bool on_disk_done(Time now, const DiskDone& done);
    /// Whether an entry is persistently unreadable, or a segment of the log has disappeared.
    [[nodiscard]] bool found_damage() const { return reader_.failed() || lost_segment_; }

    /// The start did not read the entries up to the end of this segment.
    void plan_scrub(SegmentId last_unread);
    void start_scrub(Time now) { scrub_.due = now; }
    /// The entries after `kept` have left the log.
    void limit_scrub(LogIndex kept);
    /// Submits the next read of the scrub, or ends it. Requires that deadline() has passed.
    void scrub();
    [[nodiscard]] Time deadline() const {
        return scrub_.last != LogIndex{} && scrub_.read == 0 ? scrub_.due : Time::never();
    }

private:
    struct Scrub {
        LogIndex next;
        LogIndex last;  // 0: no entries remain
        Time due;
        std::uint64_t read = 0;  // number of the read in flight; 0: none
    };

    const LogEnv& env_;
    const FramePositions& positions_;
    const Segments& segments_;
    Outbox& outbox_;
    LogReader reader_;
    Scrub scrub_;
    bool lost_segment_ = false;
};

}  // namespace broker::wal
