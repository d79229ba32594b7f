// Tests of the word with which a worker tells where a run hangs.
#include "sim/process/cpu_limit.h"

#include <catch2/catch.hpp>

namespace brokersim {

TEST_CASE("a worker tells its driver in which event a run hangs", "[sim]") {
    RunPlace const place{5717, 3'301'000'000, WorkKind::disk_done, 2};
    PlaceWord word{place};

    std::optional<RunPlace> const read = hang_in("! " + std::string{word.data()});

    REQUIRE(read.has_value());
    CHECK(read->hang_text() == place.hang_text());
    CHECK(place.hang_text() ==
          "event 5717 does not end, at 3.301 s: disk operation of n3 completes");
}

TEST_CASE("other words name no event", "[sim]") {
    for (const char* const text :
         {"", "1", "1:2:3", "1:2:3:", "1:2:99:4", "1:2:3:4:5", "1:2:3:4 ", "a:2:3:4", ":::"}) {
        INFO(text);
        CHECK_FALSE(parse_place(text).has_value());
    }
    CHECK_FALSE(hang_in("done").has_value());
}

}  // namespace brokersim
