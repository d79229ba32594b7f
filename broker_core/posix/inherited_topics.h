// InheritedTopics: how many topics the lost disks of this broker may have held.
//
// Later topics are fresh (broker/present_disk.h). The broker's own list is no proof, since an
// operator may have left a topic out. But topics are only appended, and a lost disk can have voted
// or stored for a peer only in a topic that this peer still lists. So the longest list of all
// brokers, at any time after the loss, is an upper bound. The broker records the first one that it
// learns. It misses a topic only if each broker that listed it has lost its disk and was then
// started without that topic.
#pragma once

#include "broker_core/broker/present_disk.h"
#include "broker_core/posix/list_file.h"
#include "broker_core/wal/hard_state.h"

#include <cstddef>
#include <set>
#include <string>

namespace broker::posix {

class InheritedTopics {
public:
    /// Errors: damaged, io_error.
    static Result<InheritedTopics> read(PosixDisk& disk, const Topics& topics,
                                        const wal::DiskIdentity& identity);

    /// none_fresh: the bound was unknown at the start, or no topic lies behind it.
    [[nodiscard]] PartitionId first_fresh() const { return first_fresh_; }
    /// topics: how many the peer lists; they do not contradict those of this broker. Returns
    /// whether the bound has become known.
    bool hear(BrokerId peer, std::size_t topics);
    /// Writes the file if the bound has become known. Errors: no_space, io_error.
    Result<void> store(PosixDisk& disk);

private:
    [[nodiscard]] std::string text() const;

    std::size_t count_ = 0;
    std::set<BrokerId> unheard_;  // count_ is the bound once this is empty
    PartitionId first_fresh_ = none_fresh;
    ListFile file_{"inherited-topics", "disk: its file inherited-topics is unreadable"};
};

}  // namespace broker::posix
