// The search from the end against std::partition_point.
#include "sim/oracle/search_from_end.h"

#include <catch2/catch.hpp>

#include <numeric>
#include <vector>

TEST_CASE("search from the end: finds every place in lists of every length", "[sim]") {
    for (std::size_t size = 0; size < 70; ++size) {
        std::vector<int> list(size);
        std::iota(list.begin(), list.end(), 0);
        for (int place = 0; place <= static_cast<int>(size); ++place) {
            auto const found =
                brokersim::partition_point_from_end(list, [=](int item) { return item < place; });
            REQUIRE(found - list.begin() == place);
        }
    }
}
