// Tests of the operations that a request waits for.
#include "broker_core/broker/awaited.h"

#include <catch2/catch.hpp>

namespace broker {

TEST_CASE("awaited: partitions number their operations independently", "[broker]") {
    constexpr PartitionId first{0};
    constexpr PartitionId second{1};
    Awaited<LogIndex, int> reads;
    reads.begin(second, LogIndex{}, 1);
    reads.begin(first, LogIndex{9}, 1);
    reads.begin(first, LogIndex{4}, 2);

    CHECK(reads.complete(second, 2) == nullptr);
    int* const result = reads.complete(first, 1);
    REQUIRE(result != nullptr);
    *result = 7;
    CHECK(reads.find(first, LogIndex{9})->result == 7);
    CHECK(reads.in_flight() == 2);
    CHECK(reads.completed() == 1);

    SECTION("a repeated operation replaces the result") {
        reads.begin(first, LogIndex{9}, 3);
        CHECK(reads.complete(first, 1) == nullptr);
        CHECK(reads.in_flight() == 3);
        CHECK(reads.completed() == 0);
    }
    SECTION("a forgotten partition completes nothing") {
        reads.forget(first);
        CHECK(reads.complete(first, 2) == nullptr);
        CHECK(reads.find(first, LogIndex{9}) == nullptr);
        CHECK(reads.in_flight() == 1);
        CHECK(reads.completed() == 0);
    }
}

}  // namespace broker
