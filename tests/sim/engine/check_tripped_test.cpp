// Tests of TripOnCheck.
#include "sim/engine/check_tripped.h"

#include <catch2/catch.hpp>

#include <future>
#include <optional>

namespace brokersim {

TEST_CASE("trip on check: a run that ends leaves another thread's handler in place", "[sim]") {
    std::optional<TripOnCheck> first{std::in_place};
    std::promise<void> second_began;
    std::promise<void> first_ended;
    auto second = std::async(std::launch::async, [&] {
        TripOnCheck const trip;
        second_began.set_value();
        first_ended.get_future().wait();
        broker::check_failed("file", 1, "function", "condition", false);
    });
    second_began.get_future().wait();
    first.reset();
    first_ended.set_value();

    CHECK_THROWS_AS(second.get(), CheckTripped);
}

}  // namespace brokersim
