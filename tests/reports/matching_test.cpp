// Matching against Hall's theorem.
#include "reports/judge/matching.h"

#include <catch2/catch.hpp>

#include <algorithm>
#include <array>
#include <vector>

namespace brokersim::reports {

namespace {

constexpr std::array<unsigned, 3> matching_capacities{1, 2, 1};
constexpr unsigned supply_sets = 1U << matching_capacities.size();

std::vector<Matching::SupplyId> supplies_in(unsigned set) {
    std::vector<Matching::SupplyId> supplies;
    for (Matching::SupplyId supply = 0; supply < matching_capacities.size(); ++supply) {
        if ((set >> supply & 1U) != 0) {
            supplies.push_back(supply);
        }
    }
    return supplies;
}

/// Whether each set of supplies has room for the demands that have no choice outside it.
bool meets_halls_condition(const std::vector<unsigned>& demands) {
    for (unsigned set = 0; set < supply_sets; ++set) {
        unsigned room = 0;
        for (Matching::SupplyId const supply : supplies_in(set)) {
            room += matching_capacities.at(supply);
        }
        if (std::ranges::count_if(demands, [&](unsigned of) { return (of & ~set) == 0; }) > room) {
            return false;
        }
    }
    return true;
}

void try_further_demands(const Matching& matching, const std::vector<unsigned>& met, int depth) {
    for (unsigned choices = 0; depth > 0 && choices < supply_sets; ++choices) {
        Matching next = matching;
        std::vector<unsigned> demands = met;
        demands.push_back(choices);
        bool const is_met = next.add_demand(supplies_in(choices));
        REQUIRE(is_met == meets_halls_condition(demands));
        try_further_demands(next, is_met ? demands : met, depth - 1);
    }
}

TEST_CASE("matching: meets a demand exactly if Hall's condition holds", "[reports]") {
    Matching matching;
    for (unsigned const capacity : matching_capacities) {
        matching.add_supply(capacity);
    }
    try_further_demands(matching, {}, 5);
}

}  // namespace

}  // namespace brokersim::reports
