// A set of partitions in the order of insertion. insert() and clear() take constant time, so a step
// that touches all partitions is linear in their number.
#pragma once

#include "broker_core/base/ids.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace broker {

class PartitionSet {
public:
    /// For ids below `partitions`.
    explicit PartitionSet(std::size_t partitions) : slots_(partitions), inserted_in_(partitions) {}

    [[nodiscard]] std::span<const PartitionId> list() const { return {slots_.data(), size_}; }
    [[nodiscard]] auto begin() const { return list().begin(); }
    [[nodiscard]] auto end() const { return list().end(); }
    [[nodiscard]] bool empty() const { return size_ == 0; }
    [[nodiscard]] bool contains(PartitionId partition) const {
        return inserted_in_[partition.value()] == round_;
    }

    void insert(PartitionId partition) {
        if (!contains(partition)) {
            inserted_in_[partition.value()] = round_;
            slots_[size_++] = partition;
        }
    }
    void erase(PartitionId partition) {
        inserted_in_[partition.value()] = 0;
        size_ -= std::ranges::remove(std::span{slots_.data(), size_}, partition).size();
    }
    void clear() {
        size_ = 0;
        ++round_;
    }

private:
    std::vector<PartitionId> slots_;  // the first size_ are the list
    std::size_t size_ = 0;
    std::vector<std::uint64_t> inserted_in_;  // by partition: round_, if it is in the list
    std::uint64_t round_ = 1;
};

}  // namespace broker
