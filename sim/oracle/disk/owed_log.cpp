// Which entries were written before the damage.
#include "sim/oracle/disk/owed_log.h"

#include "broker_core/wal/frame.h"

#include <algorithm>

namespace brokersim {

LogIndex owed_end(const ReplicaFiles& files, LogIndex end, const Unreadable& unreadable) {
    LogIndex based;
    for (const BaseFile& base : files.bases) {
        if (base.linked && unreadable(base.inode, 0, UINT64_MAX)) {
            return LogIndex{};
        }
        based = base.linked ? base.index : based;
    }
    if (based > end) {
        return LogIndex{};
    }
    LogIndex owed = end;
    bool struck = false;
    for (const Segment& segment : files.segments) {  // in the order in which they were written
        if (!segment.linked) {
            continue;
        }
        if (unreadable(segment.inode, 0, broker::wal::segment_header_bytes)) {
            return LogIndex{};
        }
        for (const Frame& frame : segment.frames()) {
            struck = struck || unreadable(segment.inode, frame.offset, frame.end);
            if (struck) {
                owed = std::min(owed, frame.index.previous());
            }
        }
    }
    return std::max(owed, based);
}

}  // namespace brokersim
