// The disk that a broker runs on, and which member that makes it in each partition.
#pragma once

#include "broker_core/base/ids.h"
#include "broker_core/broker/topics.h"

namespace broker {

inline constexpr PartitionId none_fresh{UINT32_MAX};

/// Every partition starts with the founding members of the cluster as its voters. A broker on a new
/// disk is another member, since it has forgotten votes and entries. It has forgotten none of a
/// fresh partition, one that no former disk of it has held, and there it is the founding member.
struct PresentDisk {
    DiskUuid uuid;
    PartitionId first_fresh = none_fresh;  // all later partitions are fresh, too

    [[nodiscard]] Member member(BrokerId broker, PartitionId partition,
                                const Topics& topics) const {
        return partition < first_fresh ? Member{broker, uuid} : topics.formed_with(broker);
    }
};

}  // namespace broker
