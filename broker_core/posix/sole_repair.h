// Repairs of a log's files for a partition that goes on without other replicas.
#pragma once

#include "broker_core/broker/node.h"
#include "broker_core/posix/posix_disk.h"

namespace broker::posix {

struct SoleRepairs {
    bool raised_term = false;   // the hard state was older than the log
    bool restored_log = false;  // the files are whole again, after a start had cut the log
};

/// Call before the recovery. Leaves the files alone if they cannot be read. Errors: no_space,
/// io_error.
Result<SoleRepairs> repair_sole_log(PosixDisk& disk, const NodeConfig& config,
                                    PartitionId partition);

/// For a damaged replica in this term that is about to be forced to lead. It stays without a vote,
/// so this is safe even if the order is ignored. Returns SoleRepairs::restored_log. Errors: the
/// same.
Result<bool> use_restored_files(PosixDisk& disk, const NodeConfig& config, PartitionId partition,
                                Term term);

/// Removes the floor that takes the vote (raft/repair.cpp). Errors: the same, and damaged.
Result<void> return_vote(PosixDisk& disk, const wal::DiskIdentity& identity, PartitionId partition);

}  // namespace broker::posix
