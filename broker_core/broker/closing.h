// Closing: the steps that bring the log of a replica to rest, before a stop or a deletion. The node
// decides when each one is complete.
#pragma once

#include "broker_core/base/ids.h"
#include "broker_core/wal/wal.h"

#include <algorithm>

namespace broker {

class Closing {
public:
    explicit Closing(wal::Wal& wal) : wal_{wal} {}

    /// Closes the open group and remembers the current end of the log, up to which it must be
    /// synced.
    void begin_final_commit() {
        final_index_ = wal_.progress().last_index();
        wal_.flush();
    }
    /// Whether that part of the log is durable, except for entries that a new leader truncated.
    [[nodiscard]] bool finally_committed() const {
        return wal_.progress().flushed() >= std::min(final_index_, wal_.progress().last_index());
    }
    /// Closes the open group of the log and requests its sync.
    void flush() { wal_.flush(); }
    /// Writes the clean-shutdown mark once the log is idle. Returns whether the mark is durable.
    bool mark_clean() { return wal_.mark_clean(); }
    /// The sync of a final commit does not cover entries that replace those it was meant for.
    void on_append(LogIndex first) { final_index_ = std::min(final_index_, first.previous()); }

private:
    wal::Wal& wal_;
    LogIndex final_index_;
};

}  // namespace broker
