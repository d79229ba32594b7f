// BlockingDisk: changes of files that are durable when the call returns. For a start, before its
// node has submitted any operation.
#pragma once

#include "broker_core/base/result.h"
#include "broker_core/broker/replica.h"
#include "broker_core/env/disk.h"
#include "broker_core/env/disk_queue.h"

#include <string>

namespace broker::server {

/// Stands for the partition in the ids of disk operations that belong to none (partition_of()).
inline constexpr PartitionId whole_directory{(1U << 24U) - 1};

/// Errors of all changes: no_space, io_error.
class BlockingDisk {
public:
    /// The references must outlive this object.
    BlockingDisk(Disk& disk, DiskQueue& queue) : disk_{disk}, queue_{queue} {}

    /// For reads.
    [[nodiscard]] Disk& disk() const { return disk_; }

    /// Replaces or creates the file. A crash leaves the old file or the new one.
    Result<void> replace(const std::string& name, ByteSpan content);

    Result<void> remove(const std::string& name);

    /// Makes the names durable that a crashed process has left.
    Result<void> sync_directory();

private:
    Disk& disk_;
    DiskQueue& queue_;
    OpIds ops_{op_ids_start(whole_directory)};
};

}  // namespace broker::server
