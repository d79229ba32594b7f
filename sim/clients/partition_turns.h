// PartitionTurns: the partitions for which a client has work. Those of one broker take turns, or a
// backlog in one would starve the others.
#pragma once

#include "sim/engine/index_set.h"

#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

namespace brokersim {

class PartitionTurns : public IndexSet {
public:
    /// Calls visit(partition, broker) for each partition with a leader. Of each broker, those
    /// behind the one that was served last come first.
    template <class LeaderOf, class Visit>
    void in_turn(LeaderOf leader_of, Visit visit) {
        later_.clear();
        for_each([&](std::uint32_t partition) {
            if (std::optional<std::uint32_t> const broker = leader_of(partition)) {
                if (partition < next_[*broker]) {
                    later_.emplace_back(partition, *broker);
                } else {
                    visit(partition, *broker);
                }
            }
        });
        for (const auto& [partition, broker] : later_) {
            visit(partition, broker);
        }
    }
    void note_served(std::uint32_t partition, std::uint32_t broker) {
        next_[broker] = partition + 1;
    }

private:
    std::map<std::uint32_t, std::uint32_t> next_;                 // by broker: a partition
    std::vector<std::pair<std::uint32_t, std::uint32_t>> later_;  // scratch of in_turn()
};

}  // namespace brokersim
