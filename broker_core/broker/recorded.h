// Recorded: the facts about partitions that the host of a node keeps on its disk, in the manifest
// (server/manifest.h).
#pragma once

#include "broker_core/base/ids.h"

#include <map>
#include <set>
#include <tuple>
#include <vector>

namespace broker {

/// The wish of a client that other brokers hold a partition (reassignment.h).
struct Reassignment {
    PartitionId partition;
    std::uint64_t number = 0;    // a newer wish has a larger one: the time of the request
    std::vector<BrokerId> from;  // ascending; the voters at that time
    std::vector<BrokerId> to;    // ascending, not empty; the same as `from`: no change is wanted

    friend bool operator==(const Reassignment&, const Reassignment&) = default;
    /// Two brokers may be asked at the same time. All brokers must then choose the same wish.
    [[nodiscard]] bool is_newer_than(const Reassignment& other) const {
        return std::tie(number, from, to) > std::tie(other.number, other.from, other.to);
    }
};

struct NewestWish {
    Reassignment wish;
    bool is_over = false;  // it only outranks older ones

    friend bool operator==(const NewestWish&, const NewestWish&) = default;
};
using NewestWishes = std::map<PartitionId, NewestWish>;

struct Recorded {
    /// The partitions that have served from this directory. Without this list, a partition that an
    /// incomplete copy lacks would look new, and its broker would vote with an empty log.
    std::set<PartitionId> held;
    NewestWishes wishes;

    friend bool operator==(const Recorded&, const Recorded&) = default;
};

}  // namespace broker
