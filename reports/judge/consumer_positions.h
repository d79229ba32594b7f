// ConsumerPositions: the last offset that each consumer received, per process and key (J13).
#pragma once

#include "reports/history/history.h"

#include <algorithm>
#include <span>
#include <vector>

namespace brokersim::reports {

class ConsumerPositions {
public:
    struct Position {
        KeyId key;
        std::uint32_t op = 0;          // the poll that set it
        std::int64_t offset = absent;  // absent: the consumer has no position
    };

    explicit ConsumerPositions(std::size_t processes) : of_process_(processes) {}

    /// Finds or adds the position of a consumer in a key. The reference is valid until the next
    /// call.
    Position& of(ProcessId process, KeyId key) {
        std::vector<Position>& list = of_process_[process];
        // Fast path: key ids are dense, so if the consumer reads all keys, the id is the list
        // index.
        if (key < list.size() && list[key].key == key) {
            return list[key];
        }
        auto const place = std::ranges::lower_bound(list, key, {}, &Position::key);
        return place != list.end() && place->key == key ? *place : *list.insert(place, {key});
    }

    /// A completed assign or subscribe keeps only the listed keys, or none if it seeks.
    void keep_only(ProcessId process, std::span<const KeyId> keys, bool seek) {
        std::vector<KeyId> kept(keys.begin(), keys.end());
        std::sort(kept.begin(), kept.end());
        std::erase_if(of_process_[process], [&](const Position& position) {
            return seek || !std::binary_search(kept.begin(), kept.end(), position.key);
        });
    }

private:
    std::vector<std::vector<Position>> of_process_;  // each ascending by key
};

}  // namespace brokersim::reports
