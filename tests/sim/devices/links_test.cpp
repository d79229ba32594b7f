// Tests of cuts and message faults without a network around them.
#include "sim/devices/links.h"

#include <catch2/catch.hpp>

namespace brokersim {

TEST_CASE("links: a cut of some words stops those only, in one direction", "[sim]") {
    Links links{3, 1};
    links.block(0, 1, 7, 0b10);

    CHECK(links.stops(0, 1, 0b10));
    CHECK_FALSE(links.stops(0, 1, 0b01));
    CHECK_FALSE(links.stops(1, 0, 0b10));
    links.mark_cut(0, 1, 0b01);
    CHECK(links.take_effective().empty());
    links.mark_cut(0, 1, 0b10);
    links.mark_cut(0, 1, 0b10);
    CHECK(links.take_effective() == std::vector<std::uint32_t>{7});
}

TEST_CASE("links: faults that slow a link multiply, and delays add up", "[sim]") {
    Links links{3, 1};
    for (std::uint32_t const element : {1U, 2U}) {
        MessageFault slow;
        slow.element = element;
        slow.kind = LinkEffect::slow_link;
        slow.factor = 3;
        links.begin(slow);
        MessageFault delay;
        delay.element = element + 2;
        delay.kind = LinkEffect::delay;
        delay.by = Duration{10};
        delay.brokers = 0b1;
        links.begin(delay);
    }

    CHECK(links.slowed(0b110, 0) == 9);
    CHECK(links.added_delay(0b110, 0) == Duration{});
    CHECK(links.added_delay(0b011, 0) == Duration{20});
    CHECK(links.chances(3) == 1);
    CHECK(links.end(3).has_value());
    CHECK_FALSE(links.end(3).has_value());
    CHECK(links.added_delay(0b011, 0) == Duration{10});
    links.lift_all();
    CHECK(links.slowed(0b110, 0) == 1);
}

}  // namespace brokersim
