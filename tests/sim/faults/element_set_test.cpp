// An element set visits its elements in order, also while the visitor changes it.
#include "sim/faults/element_set.h"

#include <catch2/catch.hpp>

namespace brokersim {

TEST_CASE("element set: a visit sees changes to later elements only", "[sim]") {
    ElementSet set;
    for (std::uint32_t const element : {700U, 64U, 0U, 63U, 65U, 5U, 64U}) {
        set.add(element);
    }
    set.remove(9'000);

    std::vector<std::uint32_t> visited;
    set.for_each([&](std::uint32_t element) {
        visited.push_back(element);
        if (element == 5) {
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
