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

}  // namespace brokersim
