// Fifo against std::deque.
#include "broker_core/base/fifo.h"

#include "broker_core/base/random.h"

#include <catch2/catch.hpp>

#include <algorithm>
#include <deque>
#include <memory>

using namespace broker;

TEST_CASE("fifo: holds what a deque holds after any sequence of changes", "[base]") {
    Random random{7, "fifo"};
    Fifo<int> fifo;
    std::deque<int> model;
    for (int next = 0; next < 20'000; ++next) {
        std::uint64_t const choice = random.below(100);
        bool const grows = next % 400 < 200;
        if (choice < (grows ? 60 : 30)) {
            fifo.push_back(next);
            model.push_back(next);
        } else if (choice < 95 && !model.empty()) {
            fifo.pop_front();
            model.pop_front();
        } else if (choice < 98) {
            auto const place = static_cast<std::ptrdiff_t>(random.below(model.size() + 1));
            fifo.insert(fifo.begin() + place, next);
            model.insert(model.begin() + place, next);
        } else {
            auto const matches = [next](int item) { return item % 7 == next % 7; };
            fifo.erase_if(matches);
            std::erase_if(model, matches);
        }
        REQUIRE(fifo.empty() == model.empty());
        REQUIRE(std::ranges::equal(fifo, model));
    }
}

TEST_CASE("fifo: an item that leaves releases what it owns at once", "[base]") {
    auto const owned = std::make_shared<int>(1);
    Fifo<std::shared_ptr<int>> fifo;
    fifo.push_back(owned);
    fifo.push_back(nullptr);

    fifo.pop_front();

    CHECK(owned.use_count() == 1);
}
