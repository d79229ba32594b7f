// Which timer a process waits for after another one has fired.
#include "sim/engine/process_timers.h"

#include <catch2/catch.hpp>

namespace brokersim {

TEST_CASE("process timers: a later timer serves again after an earlier one", "[sim]") {
    ProcessTimers timers;
    for (std::int64_t const at : {300, 200, 100}) {
        timers.add({Time{at + 1}, Time{at}});
    }
    CHECK(timers.next().at == Time{100});
    SECTION("in the order of their deadlines") {
        timers.expire(Time{100});
        CHECK(timers.next().deadline == Time{201});
        timers.expire(Time{200});
        CHECK(timers.next().at == Time{300});
        timers.expire(Time{300});
        CHECK(timers.next().deadline == Time::never());
    }
    SECTION("unless its event has passed during a pause") {
        timers.expire(Time{200});
        CHECK(timers.next().at == Time{300});
    }
    SECTION("unless a fault has delayed it") {
        timers.add({Time{50}, Time{150}, true});
        timers.add({Time{10}, Time{10}});
        timers.expire(Time{10});
        CHECK(timers.next().at == Time{100});
    }
    SECTION("unless the clock has changed") {
        timers.clear();
        timers.add({Time{10}, Time{10}});
        timers.expire(Time{10});
        CHECK(timers.next().deadline == Time::never());
    }
}

}  // namespace brokersim
