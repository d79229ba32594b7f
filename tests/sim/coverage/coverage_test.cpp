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

[[gnu::noinline]] void choose_once(bool second) {
    if (second) {
        steps = steps + 3;
    } else {
        steps = steps / 5;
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

TEST_CASE("coverage: a block is new only once, and still runs afterwards", "[sim]") {
    auto const new_blocks = [](bool second) {
        begin_coverage();
        choose_once(second);
        return take_new_blocks().size();
    };
    CHECK(new_blocks(false) > 0);
    (void)new_blocks(false);  // the blocks behind the first call of take_new_blocks()
    CHECK(new_blocks(false) == 0);
    CHECK(new_blocks(true) > 0);
    int const before = steps;
    CHECK(new_blocks(true) == 0);
    CHECK(steps == before + 3);
}

}  // namespace brokersim
