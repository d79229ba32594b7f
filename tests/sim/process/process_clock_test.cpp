// Tests of ProcessClock: a spin and a block count, and waiting for a processor does not.
#include "sim/process/subprocess.h"
#include "sim/process/watched_process.h"
#include "tests/sim/process/hanging_work.h"

#include <catch2/catch.hpp>

namespace brokersim {
namespace {

ProcessClock::Reading after_a_second(const Subprocess& process) {
    ProcessClock clock{process.pid()};
    ProcessClock::Reading reading;
    for (int look = 0; look < 10; ++look) {
        usleep(100'000);
        reading = clock.read();
    }
    return reading;
}

}  // namespace

TEST_CASE("process clock: a process that sleeps or is stopped is blocked", "[sim]") {
    Subprocess const sleeper{block_a_minute, {}};
    Subprocess const stopped{spin_a_minute, {}};
    stopped.signal(SIGSTOP);

    CHECK(after_a_second(sleeper).blocked_ns > 3 * tenth_ns);
    CHECK(after_a_second(stopped).blocked_ns > 3 * tenth_ns);
}

TEST_CASE("process clock: waiting for a processor counts for nothing", "[sim]") {
    int const processor = sched_getcpu();
    Subprocess const rival{[&] {
                               move_to_processor(processor);
                               return spin_a_minute();
                           },
                           {}};
    Subprocess const starved{[&] {
                                 starve_on(processor);
                                 return spin_a_minute();
                             },
                             {}};
    std::int64_t const began_ns = wall_clock_ns();
    ProcessClock::Reading const reading = after_a_second(starved);

    CHECK(reading.blocked_ns == 0);
    CHECK(reading.cpu_ns < (wall_clock_ns() - began_ns) * 2 / 3);
}

}  // namespace brokersim
