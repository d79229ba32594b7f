// The set of partitions that a step has touched.
#include "broker_core/broker/partition_set.h"

#include <catch2/catch.hpp>

#include <algorithm>

namespace broker {

TEST_CASE("partition set: lists each partition once, in the order of insertion", "[broker]") {
    PartitionId const a{2};
    PartitionId const b{0};
    PartitionSet set{3};
    for (PartitionId const partition : {a, b, a, b}) {
        set.insert(partition);
    }
    CHECK(std::ranges::equal(set, std::vector{a, b}));

    set.erase(a);
    set.insert(a);
    CHECK(std::ranges::equal(set, std::vector{b, a}));

    set.clear();
    CHECK(set.empty());
    set.insert(a);
    CHECK(std::ranges::equal(set, std::vector{a}));
}

}  // namespace broker
