// LossWatcher: is notified when entries that counted as stored vanish from a disk, and when they
// may be there again.
#pragma once

#include "sim/oracle/disk/disk_log.h"

#include <cstdint>

namespace brokersim {

/// Why bytes of a disk revert to an older state. A disk that is replaced by an older image of it,
/// or by an empty one, loses power first.
enum class Setback : std::uint8_t { power_loss, failed_sync };

/// When a call comes, DiskTruth shows the state after the event. Nodes are numbered from 1.
class LossWatcher {
public:
    LossWatcher() = default;
    LossWatcher(const LossWatcher&) = delete;
    LossWatcher& operator=(const LossWatcher&) = delete;
    virtual ~LossWatcher() = default;

    /// The node's disk begins to revert; reverted() follows for each log concerned.
    virtual void reverting(std::uint32_t /*node*/, Setback /*cause*/) {}
    /// before: the log that counted as stored.
    virtual void reverted(std::uint32_t /*node*/, PartitionId /*partition*/,
                          const FoldedLog& /*before*/) {}
    /// The node found a bad frame in its log, and gave up the log from there on. under_repair: it
    /// knows that this was damage; otherwise it took the frame for the torn end of the log.
    virtual void gave_up(std::uint32_t /*node*/, PartitionId /*partition*/,
                         const FoldedLog& /*before*/, bool /*under_repair*/) {}
    /// Entries of the replica may have reached the page cache or the media.
    virtual void log_advanced(std::uint32_t /*node*/, PartitionId /*partition*/) {}
    /// Term, vote and floor of the replica are durable.
    virtual void state_stored(std::uint32_t /*node*/, PartitionId /*partition*/) {}
    /// The node's disk is about to get another identity.
    virtual void replacing(std::uint32_t /*node*/) {}
};

}  // namespace brokersim
