// Tests the calls that the compiler adds for coverage. This file is compiled with them.
#include "sim/coverage/coverage.h"

#include <catch2/catch.hpp>

#include <algorithm>
#include <set>

namespace brokersim {
namespace {

volatile int steps = 0;

[[gnu::noinline]] void choose(bool second) {
    if (second) {
        steps = steps + 2;
    } else {
        steps = steps / 3;
    }
}

std::set<Block> blocks_of(bool second) {
    begin_coverage();
    choose(second);
    std::span<const Block> const covered = covered_blocks();
    return {covered.begin(), covered.end()};
}

}  // namespace

TEST_CASE("coverage: each branch is a block of its own, known by its address", "[sim]") {
    REQUIRE(has_coverage());
    std::set<Block> const first = blocks_of(false);
    std::set<Block> const second = blocks_of(true);

    CHECK_FALSE(first.empty());
    CHECK(first != second);
    CHECK(blocks_of(false) == first);
    std::set<std::uint64_t> addresses;
    for (Block const block : first) {
        addresses.insert(address_of(block));
    }
    CHECK(addresses.size() == first.size());
    CHECK(std::ranges::includes(all_block_addresses(), addresses));
}

TEST_CASE("coverage: a block reaches a level with each power of 4, until it is silenced", "[sim]") {
    std::set<Block> const others = blocks_of(false);
    std::set<Block> const own = blocks_of(true);
    Block const block =
        *std::ranges::find_if(own, [&](Block each) { return !others.contains(each); });
    auto const levels_after = [block](int times) {
        begin_coverage();
        for (int i = 0; i < times; ++i) {
            choose(true);
        }
        return std::ranges::count(reached_levels(), block, &BlockLevel::block);
    };
    CHECK(levels_after(15) == 2);
    CHECK(levels_after(16) == 3);
    CHECK(count_of(block) == 16);

    silence(block);
    int const before = steps;
    CHECK(levels_after(16) == 0);
    CHECK(steps == before + 32);
}

}  // namespace brokersim
