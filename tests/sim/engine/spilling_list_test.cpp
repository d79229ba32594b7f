// A spilling list holds what a vector would, also if its file becomes full.
#include "sim/engine/spilling_list.h"

#include "broker_core/base/random.h"
#include "tests/support/memory_spill_file.h"

#include <catch2/catch.hpp>

namespace brokersim {

TEST_CASE("spilling list: it keeps its items and their changes", "[sim]") {
    using List = SpillingList<std::uint64_t>;
    auto const file = std::make_shared<test::MemorySpillFile>();
    file->capacity_bytes = GENERATE(SIZE_MAX, std::size_t{100'000});
    List list{file};
    std::vector<std::uint64_t> model;
    broker::Random random{1, "spilling list"};
    for (std::uint64_t i = 0; i < 3 * List::loaded_max * List::block_items + 5; ++i) {
        if (i == List::loaded_max * List::block_items) {
            CHECK(file->writes == 0);
        }
        list.push_back(i);
        model.push_back(i);
        if (random.below(3000) == 0) {
            std::size_t const changed = random.below(model.size());
            list[changed] += i;
            model[changed] += i;
        }
    }

    std::vector<std::uint64_t> items;
    list.for_each([&](std::uint64_t item) { items.push_back(item); });
    CHECK((items == model));
    CHECK(list.size() == model.size());
    CHECK(file->writes > 0);
}

TEST_CASE("spilling list: it grows again after a truncation in any block", "[sim]") {
    using List = SpillingList<std::uint64_t>;
    constexpr std::size_t block = List::block_items;
    constexpr std::size_t full = (List::loaded_max + 4) * block;
    std::size_t const kept =
        GENERATE_COPY(as<std::size_t>{}, 0, 1, block, block + 1, full - block - 1, full - 1, full);
    List list{std::make_shared<test::MemorySpillFile>()};
    std::vector<std::uint64_t> model;
    for (std::uint64_t i = 0; i < 2 * full; ++i) {
        if (i == full) {
            list.truncate(kept);
            model.resize(kept);
        }
        list.push_back(i);
        model.push_back(i);
    }

    std::vector<std::uint64_t> items;
    list.for_each([&](std::uint64_t item) { items.push_back(item); });
    CHECK((items == model));
}

}  // namespace brokersim
