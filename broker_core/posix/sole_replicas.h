// SoleReplicas: the partitions whose only replica is in this data directory.
//
// The log itself cannot tell after damage: it may have lost the entries that changed the members.
// So the file `moved-partitions` lists each partition that has gained or lost its other replicas
// since the cluster was formed.
#pragma once

#include "broker_core/broker/replica.h"
#include "broker_core/broker/topics.h"
#include "broker_core/posix/list_file.h"
#include "broker_core/posix/posix_disk.h"

#include <map>

namespace broker::posix {

/// Whether no other broker is a voter or a learner.
[[nodiscard]] bool is_sole_member(const raft::Configuration& members, BrokerId self);

class SoleReplicas {
public:
    /// topics: must outlive the result. Errors: damaged, io_error.
    static Result<SoleReplicas> read(PosixDisk& disk, const Topics& topics, BrokerId self);

    [[nodiscard]] bool contains(PartitionId partition) const;
    /// Notes the members of a replica that is serving, unless its log is damaged.
    void update(const Replica& replica);
    /// Writes the file if it is outdated. Errors: no_space, io_error.
    Result<void> store(PosixDisk& disk);

private:
    SoleReplicas(const Topics& topics, BrokerId self) : topics_{&topics}, self_{self} {}

    const Topics* topics_;
    BrokerId self_;
    std::map<PartitionId, bool> moved_;  // whether this replica is the only one now
    ListFile file_{"moved-partitions",
                   "disk: its file moved-partitions is unreadable; restore it, or delete it and do "
                   "not use --accept-loss until the partitions have leaders"};
};

}  // namespace broker::posix
