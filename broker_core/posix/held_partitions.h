// HeldPartitions: the partitions that a data directory has held, in a file of their own.
//
// A partition without files looks like a new one. After an incomplete copy of the directory, its
// broker would vote with an empty log, and could make the others truncate committed records.
#pragma once

#include "broker_core/broker/topics.h"
#include "broker_core/posix/list_file.h"
#include "broker_core/posix/posix_disk.h"

#include <set>
#include <vector>

namespace broker::posix {

class HeldPartitions {
public:
    /// Directories of earlier versions have no such file, so a marker tells whether it is lost. The
    /// founding replicas of the first `known` topics then stand in for it, except sole ones: an
    /// operator may let those begin anew. Errors: damaged, io_error.
    static Result<HeldPartitions> read(PosixDisk& disk, const Topics& topics, std::size_t known,
                                       BrokerId self);

    /// Those that lack their hard state, and were not deleted.
    [[nodiscard]] std::vector<PartitionId> missing(PosixDisk& disk) const;
    /// Requires that the hard state of the partition is durable.
    void add(PartitionId partition);
    /// Writes the file if partitions were added. Errors: no_space, io_error.
    Result<void> store(PosixDisk& disk);
    [[nodiscard]] std::uint64_t count() const { return held_.size(); }

private:
    std::set<PartitionId> held_;
    bool has_marker_ = false;
    ListFile file_{
        "held-partitions",
        "disk: its file held-partitions is unreadable; delete it if no other is missing"};
};

}  // namespace broker::posix
