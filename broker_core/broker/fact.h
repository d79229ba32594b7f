// Facts: what a step changed inside a node, as data for observers. The node never reads them. The
// simulator checks them against its own disks; a daemon may count them.
#pragma once

#include "broker_core/base/ids.h"
#include "broker_core/broker/fate.h"

#include <cstdint>
#include <source_location>

namespace broker {

enum class FactKind : std::uint8_t {
    became_leader,    // term
    stepped_down,     // term
    accepted,         // a client batch passed all checks and is about to be appended; reported once
    truncated,        // index: the first entry removed
    appended,         // index..last: entries appended to the log in memory
    committed,        // index: the new commit index
    serving,          // the replica's log is recovered and durable; index: its last entry
    installed,        // a snapshot replaced the log; index: the last entry that it covers
    compacted,        // entries up to index were replaced by a snapshot
    log_start,        // an entry that raised the log start was applied
    admin_accepted,   // an administrative request was accepted
    admin_refused,    // .. or rejected
    fate,             // fate of one attempt to produce, reported before its response is sent
    deleted,          // the partition was deleted, and this broker has no replica of it
    transfer_failed,  // a leadership transfer ended, and its target did not take over
    contradicted,     // the leader lacks the entries from index on, which wait until they are saved
    diverged,         // the same, and the leader's entry at index has the same term
};

struct Fact {
    FactKind kind;
    PartitionId partition;
    Term term;
    LogIndex index;
    LogIndex last;
    Offset offset;             // log_start: the new first readable offset
    std::uint64_t number = 0;  // admin_*: of the request; accepted, fate: of the attempt
    Fate fate = Fate::unknown;
    const char* reason = nullptr;  // admin_refused, transfer_failed: static text
    std::source_location where = std::source_location::current();
};

}  // namespace broker
