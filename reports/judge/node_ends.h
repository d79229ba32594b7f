// NodeEnds: each broker's log end for one key during a walk over the history, and its ends before
// truncations (rules 18 and 19). An end stays valid across crashes until a leo op changes it.
#pragma once

#include "reports/history/pairing.h"

#include <algorithm>
#include <cstdint>
#include <vector>

namespace brokersim::reports {

class NodeEnds {
public:
    void on_leo(std::uint32_t broker, std::int64_t end, std::uint32_t position) {
        Node& node = node_of(broker);
        if (node.end != absent && end < node.end) {
            // An earlier truncation from the same or a lower end can never matter again.
            while (!node.falls.empty() && node.falls.back().from <= node.end) {
                node.falls.pop_back();
            }
            node.falls.push_back({position, node.end});
        }
        node.end = end;
    }

    /// Whether there was a leo op of the key.
    [[nodiscard]] bool any() const { return !nodes_.empty(); }

    /// The number of brokers whose end is >= `end` now.
    [[nodiscard]] std::int64_t count_reaching(std::int64_t end) const {
        return std::count_if(nodes_.begin(), nodes_.end(),
                             [&](const Node& node) { return node.end >= end; });
    }

    /// The number of brokers whose end was > `offset` at some position from `since` to now,
    /// including the end that was valid at `since`. since: none means from the beginning.
    [[nodiscard]] std::int64_t count_having_held(std::int64_t offset, std::uint32_t since) const {
        auto const held = [&](const Node& node) {
            if (node.end > offset) {
                return true;
            }
            // The recorded truncations are in descending order of their previous log end, so the
            // first one after `since` has the highest end.
            auto const fall = since == none
                                  ? node.falls.begin()
                                  : std::upper_bound(node.falls.begin(), node.falls.end(), since,
                                                     [](std::uint32_t wanted, const Fall& other) {
                                                         return wanted < other.position;
                                                     });
            return fall != node.falls.end() && fall->from > offset;
        };
        return std::count_if(nodes_.begin(), nodes_.end(), held);
    }

private:
    struct Fall {
        std::uint32_t position;
        std::int64_t from;
    };
    struct Node {
        std::uint32_t node;
        std::int64_t end = absent;
        std::vector<Fall> falls;  // past truncations; positions ascend, `from` descends
    };

    Node& node_of(std::uint32_t node) {
        for (Node& known : nodes_) {
            if (known.node == node) {
                return known;
            }
        }
        return nodes_.emplace_back(Node{node, absent, {}});
    }

    std::vector<Node> nodes_;
};

}  // namespace brokersim::reports
