// Spillable: the items are the same wherever they are, and each version is written once.
#include "sim/engine/spillable.h"

#include "tests/support/memory_spill_file.h"

#include <catch2/catch.hpp>

#include <array>

namespace brokersim {

TEST_CASE("spillable: items return when they are read, and are written again only if changed",
          "[sim]") {
    auto const file = std::make_shared<test::MemorySpillFile>();
    Spillable<int> numbers{{1, 2, 3}};
    numbers.spill(*file);
    std::array<int, 2> part{};
    numbers.copy(1, part);
    CHECK(part == std::array{2, 3});
    CHECK(numbers.size() == 3);
    CHECK(numbers.is_spilled());

    CHECK(numbers.items() == std::vector{1, 2, 3});
    CHECK_FALSE(numbers.is_spilled());
    numbers.spill(*file);
    CHECK(file->writes == 1);

    Spillable<int> const before = numbers;
    numbers.edit().pop_back();
    numbers.spill(*file);
    CHECK(file->writes == 2);
    CHECK(numbers.items() == std::vector{1, 2});
    CHECK(before.items() == std::vector{1, 2, 3});
}

TEST_CASE("spillable: items that were removed after a spill do not return", "[sim]") {
    auto const file = std::make_shared<test::MemorySpillFile>();
    Spillable<int> numbers{{1}};
    numbers.spill(*file);
    numbers.edit().clear();
    numbers.spill(*file);
    CHECK(numbers.items().empty());
}

TEST_CASE("spillable: new versions take the room of obsolete ones", "[sim]") {
    auto const file = std::make_shared<test::MemorySpillFile>();
    std::vector<int> const others(1000, -1);
    Spillable<int> const unchanged{others};
    Spillable<int> growing{std::vector<int>(970)};
    for (int version = 1; version <= 50; ++version) {
        growing.edit().push_back(version);
        growing.spill(*file);
        unchanged.spill(*file);
        REQUIRE(growing.items().back() == version);
        REQUIRE(unchanged.items() == others);
    }
    CHECK(file->content.size() <= 2 * 1024 * sizeof(int));
}

TEST_CASE("spillable: items stay in memory if the file is full", "[sim]") {
    auto const file = std::make_shared<test::MemorySpillFile>();
    file->capacity_bytes = sizeof(int);
    Spillable<int> const numbers{{1, 2}};
    numbers.spill(*file);
    CHECK_FALSE(numbers.is_spilled());
    CHECK(numbers.items() == std::vector{1, 2});
}

}  // namespace brokersim
