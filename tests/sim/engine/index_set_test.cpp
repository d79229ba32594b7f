// An index set visits its indexes in order, also while the visitor changes it.
#include "sim/engine/index_set.h"

#include <catch2/catch.hpp>

namespace brokersim {

TEST_CASE("index set: a visit sees changes to later indexes only", "[sim]") {
    IndexSet set;
    for (std::uint32_t const index : {700U, 64U, 0U, 63U, 65U, 5U, 64U}) {
        set.add(index);
    }
    set.remove(9'000);

    std::vector<std::uint32_t> visited;
    set.for_each([&](std::uint32_t index) {
        visited.push_back(index);
        if (index == 5) {
            set.add(4);
            set.add(6);
            set.add(2'047);
            set.remove(5);
            set.remove(65);
        }
    });
    CHECK(visited == std::vector<std::uint32_t>{0, 5, 6, 63, 64, 700, 2'047});
}

}  // namespace brokersim
