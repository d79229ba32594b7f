// Fifo against std::deque.
#include "broker_core/base/fifo.h"

#include "broker_core/base/random.h"

#include <catch2/catch.hpp>

#include <algorithm>
#include <deque>
#include <memory>
#include <utility>
#include <vector>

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
        } else if (choice < 65 && !model.empty()) {
            fifo.pop_back();
            model.pop_back();
        } else if (choice < 75 && !model.empty()) {
            auto const place = static_cast<std::ptrdiff_t>(random.below(model.size()));
            fifo.erase(fifo.begin() + place);
            model.erase(model.begin() + place);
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

TEST_CASE("fifo: destroys each item once, however it leaves", "[base]") {
    auto const owned = std::make_shared<int>(1);
    {
        Fifo<std::shared_ptr<int>> fifo;
        for (int round = 0; round < 100; ++round) {  // the queue both grows and moves its items
            fifo.push_back(owned);
            fifo.emplace_back(owned);
            fifo.pop_front();
        }
        CHECK(owned.use_count() == 101);
        fifo.pop_back();
        fifo.erase(fifo.begin() + 1, fifo.begin() + 10);
        fifo.erase(fifo.begin(), fifo.begin());
        CHECK(owned.use_count() == 91);
        fifo.clear();
        CHECK(owned.use_count() == 1);
        fifo.push_back(owned);
    }
    CHECK(owned.use_count() == 1);
}

TEST_CASE("fifo: a copy is independent, and a move takes the items", "[base]") {
    Fifo<int> fifo;
    for (int item = 0; item < 3; ++item) {
        fifo.push_back(item);
    }
    fifo.pop_front();

    Fifo<int> copy;
    copy = fifo;
    copy.push_back(3);
    Fifo<int> const moved = std::exchange(fifo, {});

    CHECK(std::ranges::equal(copy, std::vector{1, 2, 3}));
    CHECK(std::ranges::equal(moved, std::vector{1, 2}));
    CHECK(fifo.empty());
}

TEST_CASE("fifo: a queue of constant length stays in its memory", "[base]") {
    Fifo<int> fifo;
    for (int item = 0; item < 10; ++item) {
        fifo.push_back(item);
    }
    std::vector<const int*> places;
    for (int item = 0; item < 1000; ++item) {
        fifo.pop_front();
        const int& added = fifo.emplace_back(item);
        if (item >= 100) {
            places.push_back(&added);
        }
    }

    std::ranges::sort(places);
    CHECK(std::unique(places.begin(), places.end()) - places.begin() <= 40);
}
