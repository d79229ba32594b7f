// Reads entries back for the caller, and scrubs in the background those that the start took
// from segment indexes without checking them (segment_index.h).
#include "broker_core/wal/wal.h"

#include <algorithm>
#include <utility>

namespace broker::wal {
namespace {

// At most 128 MiB/s, so that clients hardly notice.
constexpr std::uint64_t scrub_bytes = 256 * 1024;
constexpr Duration scrub_interval = 2_ms;

}  // namespace

bool Wal::on_read_done(Time now, const DiskDone& done) {
    if (!reader_.on_disk_done(done)) {
        return false;
    }
    // It is no damage if compaction removed the segment during the read.
    if (std::optional<SegmentId> const missing = reader_.take_missing()) {
        lost_segment_ = lost_segment_ || segments_.contains(*missing);
    }
    for (EntriesRead& read : reader_.take_done()) {
        if (read.number != scrub_.read) {
            outbox_.post().read.push_back(std::move(read));
            continue;
        }
        scrub_.read = 0;
        scrub_.due = now + scrub_interval;
        if (!read.entries.empty()) {
            scrub_.next = read.entries.back().index.next();
        }
    }
    return true;
}

void Wal::plan_scrub(SegmentId last_unread) {
    LogIndex const last = writer_.positions().last_in(last_unread);
    if (writer_.positions().holds(last)) {
        env_.probes.reached(Probe::recovery_used_index);
        scrub_ = Scrub{writer_.positions().first(), last, Time::never()};
    }
}

void Wal::limit_scrub(LogIndex kept) {
    scrub_.last = std::min(scrub_.last, kept);
}

void Wal::scrub() {
    scrub_.next = std::max(scrub_.next, writer_.positions().first());
    if (scrub_.next > scrub_.last) {
        scrub_ = Scrub{};
        env_.probes.reached(Probe::log_read_after_start);
        return;
    }
    scrub_.read = reader_.begin(writer_.positions(), scrub_.next, scrub_.last, scrub_bytes);
}

}  // namespace broker::wal
