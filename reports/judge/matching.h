// Bipartite matching with capacities: each demand needs one unit from one of its supplies.
#pragma once

#include <cstdint>
#include <set>
#include <vector>

namespace brokersim::reports {

class Matching {
public:
    using SupplyId = std::uint32_t;

    SupplyId add_supply(std::uint64_t capacity);

    /// Adds a demand that any of `choices` can meet, and reassigns earlier demands if that makes
    /// room. Returns false if no matching meets it along with the earlier demands.
    bool add_demand(std::vector<SupplyId> choices);

private:
    using DemandId = std::uint32_t;

    struct Supply {
        std::uint64_t free = 0;
        /// The demands that this supply meets and that could use another supply instead.
        std::set<DemandId> movable;
        bool is_visited = false;  // stays set after a failed search: the supply is a dead end
    };

    /// An edge of the search for an augmenting path: the demand would move to the supply.
    struct Move {
        DemandId demand;
        SupplyId supply;
        std::size_t previous;  // the move to the supply that the demand would leave
    };
    static constexpr std::size_t no_move = SIZE_MAX;

    /// Appends the moves of a demand. Returns true if the last one ends at a free unit.
    bool extend_search(DemandId demand, std::size_t previous);
    void augment();

    std::vector<Supply> supplies_;
    std::vector<std::vector<SupplyId>> choices_;  // by demand
    std::vector<Move> moves_;
};

}  // namespace brokersim::reports
