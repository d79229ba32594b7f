// Tombstone: the remains of a deleted partition. A permanent mark records the deletion, and its
// files are removed.
//
//   marking -> linking -> clearing
//
// The mark is an empty file. No other file is removed before the mark's name is durable, so that no
// crash leaves an incomplete partition without a mark. While the mark exists, the partition cannot
// be created again, whatever a delayed message says. Files that a crash left behind are removed by
// the next start.
#pragma once

#include "broker_core/base/time.h"
#include "broker_core/env/disk.h"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace broker {

/// "p3.deleted"
std::string deletion_mark_name(PartitionId partition);
/// The partition that a file belongs to: its names begin with "p3", followed by '.' or '-'.
std::optional<PartitionId> owner_of(std::string_view name);

class Tombstone {
public:
    /// ids: for the disk operations of this object alone.
    Tombstone(PartitionId partition, Disk& disk, OpIds ids)
        : partition_{partition}, disk_{disk}, ids_{ids} {}

    /// Creates the mark. If the disk is full, call it again at retry_at().
    void begin();
    /// Recovery found the mark on the disk; its name may not be durable yet.
    void resume();
    /// Returns whether the operation belongs to this object.
    bool on_disk_done(Time now, const DiskDone& done);
    /// Removes all remaining files of the partition. Call it again whenever an operation that the
    /// partition's log had submitted completes. Requires durable().
    void clear();
    [[nodiscard]] bool is_removing() const { return !removals_.empty(); }

    [[nodiscard]] PartitionId partition() const { return partition_; }
    [[nodiscard]] bool durable() const { return phase_ == Phase::clearing; }
    [[nodiscard]] bool failed() const { return failed_; }
    /// Time::never(): no retry is due.
    [[nodiscard]] Time retry_at() const { return retry_at_; }

private:
    enum class Phase : std::uint8_t { marking, linking, clearing };
    struct Removal {
        OpId op;
        std::string name;
    };

    PartitionId partition_;
    Disk& disk_;
    OpIds ids_;
    Phase phase_ = Phase::marking;
    OpId pending_;                   // the operation on the mark
    std::vector<Removal> removals_;  // in flight
    Time retry_at_ = Time::never();
    bool failed_ = false;
};

}  // namespace broker
