// Tests of L6: which hosts had to make progress, when a wait is long enough, and what restarts it.
#include "sim/oracle/progress_watch.h"

#include <catch2/catch.hpp>

#include <functional>

namespace brokersim {
namespace {

using broker::LogIndex;

/// Three hosts that all work, the first of which leads; entry 5 is committed and more wait. Looked
/// at every second; the window is 10 s.
struct Watched {
    ProgressWatch watch{3, 1, Duration{10'000'000'000}};
    ProgressWatch::View view{1, false, LogIndex{5}, 15};
    bool works[3] = {true, true, true};
    std::uint32_t lives[3] = {1, 1, 1};
    LinkState between_first_two = LinkState::carries;
    std::int64_t second = 0;

    [[nodiscard]] Time now() const { return Time{second * 1'000'000'000}; }
    void look(std::int64_t seconds) {
        for (std::int64_t i = 0; i < seconds; ++i, ++second) {
            for (std::uint32_t host = 0; host < 3; ++host) {
                watch.look_at_host(host, works[host], lives[host], now());
                for (std::uint32_t other = 0; other < 3; ++other) {
                    watch.look_at_link(host, other,
                                       host + other == 1 ? between_first_two : LinkState::carries,
                                       now());
                }
            }
            watch.look_at_partition(0, view, now());
        }
        --second;
    }
    /// The first two had to make progress without the third, and did not.
    [[nodiscard]] bool alarms() const {
        return watch.is_stuck(0, now()) && (watch.steady(now()) & 3U) == 3 &&
               watch.can_progress(0, 3, now());
    }
};

/// Whether the rule fires if an event comes after 8 s and the check 9 s later, which is less than a
/// window.
bool alarms_after(const std::function<void(Watched&)>& happens) {
    Watched watched;
    watched.look(8);
    happens(watched);
    ++watched.second;
    watched.look(9);
    return watched.alarms();
}

}  // namespace

TEST_CASE("L6: a whole window without progress, and nothing less", "[sim]") {
    Watched watched;
    watched.look(12);
    CHECK(watched.alarms());

    Watched shorter;
    shorter.look(10);
    CHECK_FALSE(shorter.alarms());
}

TEST_CASE("L6: what restarts the wait, and what does not", "[sim]") {
    CHECK(alarms_after([](Watched&) {}));
    CHECK(alarms_after([](Watched& of) { of.works[2] = false; }));
    CHECK(alarms_after([](Watched& of) { of.lives[2] = 2; }));

    CHECK_FALSE(alarms_after([](Watched& of) { of.view.committed = LogIndex{6}; }));
    CHECK_FALSE(alarms_after([](Watched& of) { of.view.caught_up = 14; }));
    CHECK_FALSE(alarms_after([](Watched& of) { of.view.idle = true; }));
    CHECK_FALSE(alarms_after([](Watched& of) { of.works[1] = false; }));
    CHECK_FALSE(alarms_after([](Watched& of) { of.lives[1] = 2; }));
    CHECK_FALSE(alarms_after([](Watched& of) { of.between_first_two = LinkState::fails; }));
    CHECK_FALSE(alarms_after([](Watched& of) { of.view.leading = 4; }));
    CHECK_FALSE(alarms_after([](Watched& of) { of.watch.disturb(0); }));
}

TEST_CASE("L6: hosts must have been a quorum throughout the window", "[sim]") {
    auto const lacks_quorum = [](std::uint32_t set) {
        return [set](Watched& of) {
            of.watch.begin_look(of.now());
            of.watch.note_no_quorum(0, set);
        };
    };
    CHECK_FALSE(alarms_after(lacks_quorum(3)));
    CHECK(alarms_after(lacks_quorum(5)));

    Watched later;
    later.look(8);
    lacks_quorum(3)(later);
    later.look(12);
    CHECK(later.alarms());
}

TEST_CASE("L6: lossy links double the time limit", "[sim]") {
    Watched watched;
    watched.between_first_two = LinkState::loses;
    watched.look(20);
    CHECK_FALSE(watched.alarms());

    ++watched.second;
    watched.look(2);

    CHECK(watched.alarms());
}

TEST_CASE("L6: a window counts once, and one that did not count is checked again soon", "[sim]") {
    ProgressWatch watch{1, 1, Duration{8'000'000'000}};
    for (std::int64_t second = 0; second <= 40; ++second) {
        Time const now{second * 1'000'000'000};
        if (watch.counts(0, now)) {
            watch.count(0, second >= 11, now);
        }
    }
    CHECK(watch.windows() == 4);  // after 11, 19, 27 and 35 s
}

TEST_CASE("L6: a delay counts for its own link, until a smaller one has lasted", "[sim]") {
    ProgressWatch watch{3, 1, Duration{100}};
    watch.look_at_delay(0, 1, Duration{9}, Duration{900}, Time{0});
    for (std::int64_t now = 10; now <= 300; now += 10) {
        watch.look_at_delay(0, 1, Duration{1}, Duration{100}, Time{now});
        CHECK(watch.delay_among(0b011, Time{now}).nanoseconds() == (now < 220 ? 9 : 1));
    }
    CHECK(watch.delay_among(0b101, Time{300}).nanoseconds() == 0);
    CHECK(watch.delay_among(0b011, Time{400}).nanoseconds() == 0);
}

}  // namespace brokersim
