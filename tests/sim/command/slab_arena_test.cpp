// Tests of the arena for small blocks.
#include "sim/command/slab_arena.h"

#include "broker_core/base/random.h"

#include <catch2/catch.hpp>

#include <algorithm>
#include <memory>
#include <span>
#include <vector>

namespace brokersim {
namespace {

constexpr std::size_t arena_bytes = std::size_t{1} << 20U;
using Arena = SlabArena<arena_bytes>;

std::vector<void*> exhaust(Arena& arena, std::size_t bytes) {
    std::vector<void*> blocks;
    while (void* const block = arena.allocate(bytes)) {
        blocks.push_back(block);
    }
    return blocks;
}

}  // namespace

TEST_CASE("arena: it leaves empty, large and foreign blocks to its caller", "[sim]") {
    auto const arena = std::make_unique<Arena>();

    CHECK(arena->allocate(0) == nullptr);
    CHECK(arena->allocate(Arena::block_bytes_max + 1) == nullptr);
    CHECK(arena->allocate(SIZE_MAX) == nullptr);
    CHECK(arena->owns(arena->allocate(Arena::block_bytes_max)));
    CHECK_FALSE(arena->owns(nullptr));
    CHECK_FALSE(arena->owns(&arena_bytes));
}

TEST_CASE("arena: all empty slabs but one serve another size", "[sim]") {
    auto const arena = std::make_unique<Arena>();
    std::vector<void*> small = exhaust(*arena, 64);
    REQUIRE(small.size() == arena_bytes / 64);
    CHECK(std::ranges::is_sorted(small));
    CHECK(arena->allocate(512) == nullptr);

    if (GENERATE(false, true)) {
        std::ranges::reverse(small);
    }
    for (void* const block : small) {
        arena->release(block);
    }

    CHECK(exhaust(*arena, 512).size() == (arena_bytes - Arena::slab_bytes) / 512);
    CHECK(exhaust(*arena, 64).size() == Arena::slab_bytes / 64);
}

TEST_CASE("arena: blocks are aligned and keep their content, in any order of use", "[sim]") {
    auto const arena = std::make_unique<Arena>();
    broker::Random random{1, "test"};
    std::vector<std::span<std::uint8_t>> held(3000);
    std::size_t refused = 0;

    for (int step = 0; step < 100'000; ++step) {
        std::size_t const place = random.below(held.size());
        std::span<std::uint8_t>& block = held[place];
        auto const mark = static_cast<std::uint8_t>(place);
        if (!block.empty()) {
            REQUIRE(std::ranges::count(block, mark) == std::ssize(block));
            arena->release(std::exchange(block, {}).data());
            continue;
        }
        // Phases of small and of large blocks make slabs change their size.
        std::size_t const bytes = 1 + random.below(step / 20'000 % 2 == 0 ? 100 : 1024);
        auto* const begin = static_cast<std::uint8_t*>(arena->allocate(bytes));
        if (begin == nullptr) {
            ++refused;
            continue;
        }
        REQUIRE(reinterpret_cast<std::uintptr_t>(begin) % alignof(std::max_align_t) == 0);
        block = {begin, bytes};
        std::ranges::fill(block, mark);
    }

    CHECK(refused > 0);
}

}  // namespace brokersim
