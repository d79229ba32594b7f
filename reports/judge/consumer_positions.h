// ConsumerPositions: the last offset that each consumer received, per process and key (J13).
#pragma once

#include "reports/history.h"

#include <algorithm>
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

    /// Applies an op of Tables::assigns. An assign or subscribe keeps the positions of the listed
    /// keys, or none if it seeks; a reset keeps those of the other keys, and a leave none.
    void drop(const History& history, const History::Op& op) {
        std::vector<KeyId> listed;
        if (op.kind == OpKind::reset) {
            for (const KeyOffset& moved : history.key_offsets(op)) {
                listed.push_back(moved.key);
            }
        } else if (op.kind != OpKind::leave && !op.seek) {
            listed.assign(history.listed(op).begin(), history.listed(op).end());
        }
        std::ranges::sort(listed);
        std::erase_if(of_process_[op.process], [&](const Position& position) {
            return std::ranges::binary_search(listed, position.key) == (op.kind == OpKind::reset);
        });
    }

private:
    std::vector<std::vector<Position>> of_process_;  // each ascending by key
};

}  // namespace brokersim::reports
