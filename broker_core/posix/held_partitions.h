// HeldPartitions: the partitions that a data directory has held, in a file of their own.
//
// A partition without files looks like a new one. After an incomplete copy of the directory, its
// broker would vote with an empty log, and could make the others truncate committed records.
#pragma once

#include "broker_core/posix/list_file.h"
#include "broker_core/posix/posix_disk.h"

#include <set>
#include <vector>

namespace broker::posix {

class HeldPartitions {
public:
    /// Directories of earlier versions have no such file. Errors: damaged, io_error.
    static Result<HeldPartitions> read(PosixDisk& disk);

    /// Those that lack their hard state, and were not deleted.
    [[nodiscard]] std::vector<PartitionId> missing(PosixDisk& disk) const;
    /// Requires that the hard state of the partition is durable.
    void add(PartitionId partition);
    /// Writes the file if partitions were added and the disk is idle. Errors: no_space, io_error.
    Result<void> store(PosixDisk& disk);
    [[nodiscard]] std::uint64_t count() const { return held_.size(); }

private:
    std::set<PartitionId> held_;
    ListFile file_{
        "held-partitions",
        "disk: its file held-partitions is unreadable; delete it if no other is missing"};
};

}  // namespace broker::posix
