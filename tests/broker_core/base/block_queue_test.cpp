// BlockQueue against std::deque.
#include "broker_core/base/block_queue.h"

#include "broker_core/base/random.h"

#include <catch2/catch.hpp>

#include <deque>
#include <memory>

using namespace broker;

TEST_CASE("block queue: holds what a deque holds, at the same addresses", "[base]") {
    Random random{7, "block queue"};
    BlockQueue<int> queue;
    std::deque<std::pair<int, const int*>> model;
    for (int next = 0; next < 20'000; ++next) {
        std::uint64_t const choice = random.below(1000);
        if (model.empty() || choice < (next % 800 < 400 ? 700U : 300U)) {
            queue.push_back(int{next});
            model.emplace_back(next, &queue.back());
        } else if (choice < 900) {
            queue.pop_front();
            model.pop_front();
        } else if (choice < 999) {
            queue.pop_back();
            model.pop_back();
        } else {
            queue.clear();
            model.clear();
        }
        REQUIRE(queue.size() == model.size());
        if (!model.empty()) {
            std::size_t const position = random.below(model.size());
            REQUIRE(queue[position] == model[position].first);
            REQUIRE(&queue[position] == model[position].second);
        }
    }
}

TEST_CASE("block queue: a removed item releases what it owns at once", "[base]") {
    auto const owned = std::make_shared<int>();
    BlockQueue<std::shared_ptr<int>> queue;
    for (int i = 0; i < 3; ++i) {
        queue.push_back(std::shared_ptr{owned});
    }
    queue.pop_front();
    queue.pop_back();
    CHECK(owned.use_count() == 2);
}
