// Awaited: the operations that one request has begun on replicas, with their results. A request may
// name thousands of partitions, and each operation completes in a step of its own, so a completion
// visits only the operations of its partition.
#pragma once

#include "broker_core/base/check.h"
#include "broker_core/base/ids.h"

#include <cstdint>
#include <map>
#include <optional>
#include <ranges>
#include <utility>

namespace broker {

/// Key: tells the operations on one partition apart; Key{} is the smallest.
template <class Key, class Value>
class Awaited {
public:
    struct Operation {
        std::uint64_t number = 0;     // under which the replica reports its end
        std::optional<Value> result;  // nullopt: in flight
    };

    [[nodiscard]] std::size_t in_flight() const { return in_flight_; }
    [[nodiscard]] std::size_t completed() const { return operations_.size() - in_flight_; }
    /// nullptr: not begun.
    [[nodiscard]] const Operation* find(PartitionId partition, Key key) const {
        auto const found = operations_.find({partition, key});
        return found == operations_.end() ? nullptr : &found->second;
    }

    /// Replaces a completed operation with that key. Requires that none is in flight.
    void begin(PartitionId partition, Key key, std::uint64_t number) {
        auto const [place, is_new] = operations_.try_emplace({partition, key});
        CHECK(is_new || place->second.result.has_value());
        place->second = Operation{number, std::nullopt};
        ++in_flight_;
    }
    /// Returns the place for the result; nullptr if the operation belongs to another request.
    Value* complete(PartitionId partition, std::uint64_t number) {
        for (auto& [key, operation] : of(partition)) {
            if (operation.number == number && !operation.result) {
                --in_flight_;
                return &operation.result.emplace();
            }
        }
        return nullptr;
    }
    /// Drops the operations on a partition, completed or not.
    void forget(PartitionId partition) {
        auto const dropped = of(partition);
        for (const auto& [key, operation] : dropped) {
            in_flight_ -= operation.result ? 0U : 1U;
        }
        operations_.erase(dropped.begin(), dropped.end());
    }

private:
    using Operations = std::map<std::pair<PartitionId, Key>, Operation>;

    std::ranges::subrange<typename Operations::iterator> of(PartitionId partition) {
        return {operations_.lower_bound({partition, Key{}}),
                operations_.lower_bound({partition.next(), Key{}})};
    }

    Operations operations_;
    std::size_t in_flight_ = 0;
};

}  // namespace broker
