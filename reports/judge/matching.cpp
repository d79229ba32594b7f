// Bipartite matching: runs a breadth-first search for an augmenting path from each new demand.
#include "reports/judge/matching.h"

#include <algorithm>
#include <utility>

namespace brokersim::reports {

Matching::SupplyId Matching::add_supply(std::uint64_t capacity) {
    supplies_.emplace_back().free = capacity;
    return static_cast<SupplyId>(supplies_.size() - 1);
}

bool Matching::add_demand(std::vector<SupplyId> choices) {
    choices_.push_back(std::move(choices));
    moves_.clear();
    bool is_met = extend_search(static_cast<DemandId>(choices_.size() - 1), no_move);
    for (std::size_t move = 0; !is_met && move < moves_.size(); ++move) {
        is_met = std::ranges::any_of(supplies_[moves_[move].supply].movable,
                                     [&](DemandId demand) { return extend_search(demand, move); });
    }
    if (is_met) {
        augment();
    }
    return is_met;
}

bool Matching::extend_search(DemandId demand, std::size_t previous) {
    for (SupplyId const supply : choices_[demand]) {
        if (!std::exchange(supplies_[supply].is_visited, true)) {
            moves_.push_back({demand, supply, previous});
            if (supplies_[supply].free > 0) {
                return true;
            }
        }
    }
    return false;
}

void Matching::augment() {
    --supplies_[moves_.back().supply].free;
    for (std::size_t at = moves_.size() - 1; at != no_move; at = moves_[at].previous) {
        const Move& move = moves_[at];
        if (choices_[move.demand].size() > 1) {
            supplies_[move.supply].movable.insert(move.demand);
        }
        if (move.previous != no_move) {
            supplies_[moves_[move.previous].supply].movable.erase(move.demand);
        }
    }
    for (const Move& move : moves_) {
        supplies_[move.supply].is_visited = false;
    }
}

}  // namespace brokersim::reports
