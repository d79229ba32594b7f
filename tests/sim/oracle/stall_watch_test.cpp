// Tests of L7: how long a leader whose own disk has stalled may lead.
#include "sim/oracle/progress_watch.h"

#include <catch2/catch.hpp>

namespace brokersim {
namespace {

using broker::LogIndex;
using broker::Term;

/// A leader is looked at every second; its next entry waits from the first second on.
struct StalledLeader {
    static constexpr Duration window{3'000'000'000};
    StallWatch watch;
    Term term{1};
    LogIndex stored{5};
    bool should_leave = true;
    std::int64_t second = 0;

    [[nodiscard]] Time now() const { return Time{second * 1'000'000'000}; }
    /// Whether the rule fires after this many more looks.
    bool alarms_after(std::int64_t looks) {
        for (std::int64_t i = 0; i < looks; ++i) {
            ++second;
            watch.look(term, stored, should_leave, now());
        }
        return watch.stalled.lasted(window, now());
    }
};

}  // namespace

TEST_CASE("L7: a leader that only its own disk holds up may stay for a window", "[sim]") {
    StalledLeader watched;
    CHECK_FALSE(watched.alarms_after(3));
    CHECK(watched.alarms_after(1));
}

TEST_CASE("L7: what gives a leader another window", "[sim]") {
    StalledLeader watched;
    REQUIRE_FALSE(watched.alarms_after(3));
    SECTION("its disk stored an entry, and the next one waits") {
        watched.stored = LogIndex{6};
    }
    SECTION("it was elected again") {
        watched.term = Term{2};
    }
    SECTION("for a moment, no other voter could have replaced it") {
        watched.should_leave = false;
        REQUIRE_FALSE(watched.alarms_after(1));
        watched.should_leave = true;
    }
    CHECK_FALSE(watched.alarms_after(3));
    CHECK(watched.alarms_after(1));
}

}  // namespace brokersim
