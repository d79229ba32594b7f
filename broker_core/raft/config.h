// The settings of a Raft node, and the condition of its broker.
#pragma once

#include "broker_core/base/ids.h"
#include "broker_core/base/time.h"
#include "broker_core/base/tuning.h"
#include "broker_core/raft/configuration.h"

#include <cstdint>

namespace broker::raft {

struct Config {
    Member self;
    /// The initial members of the group; configurations in the log and its snapshot supersede it.
    Configuration bootstrap;
    RaftTuning tuning;
    std::uint64_t seed = 0;  // another one for each process; for timeouts and TermStart::mark
    /// Entries count as stored before they are synced (Durability). A voter that lost power may
    /// then return without entries that it had confirmed, and a quorum without them may elect a
    /// leader that replaces committed entries. This node then follows the new leader, and treats
    /// only the log up to its anchor as permanent. Changes of members and snapshots must never be
    /// undone, so they wait for the anchor.
    bool unsynced_quorum = false;
    /// The node drops records for a leader only once Condition::saved names them.
    bool saves_dropped = false;
    /// The log may keep an entry for so long before it writes it: no sign of a stalled disk.
    Duration write_delay = {};
};

/// The entries from `first` to the end of a log.
struct Suffix {
    LogIndex first;
    LogIndex last;
    Term last_term;

    friend bool operator==(const Suffix&, const Suffix&) = default;
};

/// The broker keeps this up to date.
struct Condition {
    /// The disk is full. The node campaigns only after the other voters had a chance to: a leader
    /// with a full disk is better than none, since it serves reads and can delete old records.
    bool full = false;
    bool leaving = false;  // the broker will stop soon, so a leader should choose another successor
    Suffix saved;          // these entries have a copy outside the log
};

}  // namespace broker::raft
