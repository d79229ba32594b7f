// The deadline of each replica of a broker, in a tournament tree: a step that touches one replica
// does not visit the others to find the earliest deadline.
#pragma once

#include "broker_core/base/ids.h"
#include "broker_core/base/time.h"

#include <bit>
#include <cstddef>
#include <cstdint>
#include <vector>

namespace broker {

class Deadlines {
public:
    /// Every deadline begins as Time::never().
    explicit Deadlines(std::size_t partitions)
        : leaves_{std::bit_ceil(partitions)}, tree_(2 * leaves_, Time::never()) {}

    void set(PartitionId partition, Time deadline) {
        for (std::size_t at = leaves_ + partition.value(); at > 0 && tree_[at] != deadline;
             at /= 2) {
            tree_[at] = deadline;
            deadline = earlier(deadline, tree_[at ^ 1U]);
        }
    }
    [[nodiscard]] Time earliest() const { return tree_[1]; }
    /// Visits the partitions whose deadline is at or before `now`, in ascending order.
    template <class Visit>
    void for_each_due(Time now, const Visit& visit) const {
        visit_due(1, now, visit);
    }

private:
    template <class Visit>
    void visit_due(std::size_t at, Time now, const Visit& visit) const {
        if (tree_[at] > now) {
            return;
        }
        if (at >= leaves_) {
            visit(PartitionId{static_cast<std::uint32_t>(at - leaves_)});
            return;
        }
        visit_due(2 * at, now, visit);
        visit_due(2 * at + 1, now, visit);
    }

    std::size_t leaves_;
    std::vector<Time> tree_;  // Invariant: [i] is the minimum of [2i] and [2i + 1]; [0] is unused.
};

}  // namespace broker
