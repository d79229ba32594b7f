// The tree of deadlines against a plain list.
#include "broker_core/broker/deadlines.h"

#include "broker_core/base/random.h"

#include <catch2/catch.hpp>

namespace broker {

TEST_CASE("deadlines: the earliest one and the due ones are those of a plain list", "[broker]") {
    std::uint32_t const partitions = GENERATE(1U, 2U, 3U, 16U, 37U);
    Deadlines tree{partitions};
    std::vector<Time> list(partitions, Time::never());
    Random random{partitions, "deadlines", 0};
    for (int round = 0; round < 1000; ++round) {
        auto const changed = static_cast<std::uint32_t>(random.below(partitions));
        list[changed] = random.below(4) == 0 ? Time::never() : Time{random.between(0, 50)};
        tree.set(PartitionId{changed}, list[changed]);

        Time const now{random.between(0, 50)};
        std::vector<std::uint32_t> expected;
        for (std::uint32_t i = 0; i < partitions; ++i) {
            if (list[i] <= now) {
                expected.push_back(i);
            }
        }
        std::vector<std::uint32_t> due;
        tree.for_each_due(now, [&](PartitionId partition) { due.push_back(partition.value()); });
        REQUIRE(due == expected);
        REQUIRE(tree.earliest() == *std::min_element(list.begin(), list.end()));
    }
    REQUIRE(Deadlines{0}.earliest() == Time::never());
}

}  // namespace broker
