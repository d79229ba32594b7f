// PerReplica: the state that a rule keeps for each replica.
#pragma once

#include "broker_core/broker/topics.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

namespace brokersim {

/// Nodes are numbered from 1. Every state begins as T{}.
template <class T>
class PerReplica {
public:
    explicit PerReplica(const broker::Topics& topics)
        : partitions_{topics.partitions().size()}, states_(partitions_ * topics.brokers()) {}

    [[nodiscard]] T& at(std::uint32_t node, broker::PartitionId partition) {
        return states_[(node - 1) * partitions_ + partition.value()];
    }
    /// Resets the states of all replicas of the node.
    void reset(std::uint32_t node) {
        std::fill_n(states_.begin() + static_cast<std::ptrdiff_t>((node - 1) * partitions_),
                    partitions_, T{});
    }

private:
    std::size_t partitions_;
    std::vector<T> states_;
};

/// The row of a member; appends one if there is none. Row: has the field `member` first.
template <class Row>
Row& row_of(std::vector<Row>& rows, const broker::Member& member) {
    auto const at = std::ranges::find(rows, member, &Row::member);
    return at != rows.end() ? *at : rows.emplace_back(Row{member});
}

}  // namespace brokersim
