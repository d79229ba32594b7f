// Tests of the watchdog, and of supervise(), which puts a command's work under it.
#include "sim/process/run_program.h"
#include "sim/process/watched_process.h"
#include "tests/sim/process/hanging_work.h"

#include <catch2/catch.hpp>

#include <new>

namespace brokersim {
namespace {

ProcessEnd end_of_watched(const std::function<int()>& work, std::int64_t timeout_ns) {
    WatchedProcess child{work, {}};
    child.set_timeout(timeout_ns);
    std::optional<ProcessEnd> end;
    while (!(end = child.check())) {
        usleep(10'000);
    }
    return *end;
}

bool ends_well(const ProcessEnd& end) {
    return end.status.exited_with(0);
}

/// The status of a process that supervises this work.
ExitStatus supervisor_status(const std::function<ExitCode()>& work) {
    auto const on_hang = [](const ProcessEnd&) { return ExitCode::finding; };
    return Subprocess{[&] { return static_cast<int>(supervise(work, on_hang)); }, {}}.wait();
}

}  // namespace

TEST_CASE("watchdog: it names the seed and the event that does not end", "[sim]") {
    auto const hangs = [] {
        RunTimer timer{42, tenth_ns, RunTimer::AtLimit::end_run};
        timer.on_event(5717, Time{} + Duration{3'301'000'000}, Work{WorkKind::disk_done, 2});
        return spin_a_minute();
    };

    ProcessEnd const end = end_of_watched(hangs, 0);

    CHECK(end.kind == ProcessEnd::Kind::hang);
    CHECK_FALSE(end.is_timed_out);
    CHECK(end.at.seed == 42);
    CHECK(end.text == "event 5717 does not end: disk operation of n3 completes");
}

TEST_CASE("watchdog: a run beyond its limit whose events end is no hang", "[sim]") {
    auto const is_slow = [] {
        RunTimer timer{1, 1, RunTimer::AtLimit::keep_running};
        while (cpu_ns() < 13 * tenth_ns) {
            timer.on_event(0, {}, {});
        }
        return timer.ends_run() ? 1 : 0;
    };

    CHECK(ends_well(end_of_watched(is_slow, 0)));
}

TEST_CASE("run timer: it ends a run at its limit of CPU time", "[sim]") {
    std::int64_t const began_ns = cpu_ns();
    RunTimer timer{1, tenth_ns, RunTimer::AtLimit::end_run};
    for (std::uint64_t event = 1; !timer.ends_run() && cpu_ns() - began_ns < second_ns; ++event) {
        timer.on_event(event, {}, {});
    }

    CHECK(timer.ends_run());
    CHECK(cpu_ns() - began_ns >= tenth_ns);
}

TEST_CASE("watchdog: a timeout ends a spin and a block, also those of a grandchild", "[sim]") {
    for (auto* const hang : {spin_a_minute, block_a_minute}) {
        auto const in_grandchild = [&] { return Subprocess{hang, {}}.wait().number; };

        CHECK(end_of_watched(hang, tenth_ns).is_timed_out);
        CHECK(end_of_watched(in_grandchild, tenth_ns).is_timed_out);
    }
}

TEST_CASE("watchdog: waiting for a starved grandchild is no timeout", "[sim]") {
    int const processor = sched_getcpu();
    auto const spins = [&] {
        move_to_processor(processor);
        return spin_a_minute();
    };
    auto const starves = [&] {
        starve_on(processor);
        while (cpu_ns() < 2 * tenth_ns) {
        }
        return 0;
    };
    Subprocess const rival{spins, {}};

    CHECK(
        ends_well(end_of_watched([&] { return Subprocess{starves, {}}.wait().number; }, tenth_ns)));
}

TEST_CASE("supervise: the parent ends as its child did", "[sim]") {
    auto const dies_of = [](int number) {
        return supervisor_status([number] {
            std::raise(number);
            return ExitCode::ok;
        });
    };

    CHECK(supervisor_status([] { return ExitCode::inconclusive; }).exited_with(6));
    CHECK(supervisor_status([]() -> ExitCode { throw std::bad_alloc{}; }).exited_with(75));
    CHECK(dies_of(SIGUSR2).died_of(SIGUSR2));
    CHECK(dies_of(SIGKILL).exited_with(75));
}

TEST_CASE("supervise: SIGTERM to the parent stops the child in good order", "[sim]") {
    auto const stops = [] {
        StopSignal const stop;
        kill(getppid(), SIGTERM);
        for (int look = 0; look < 2000 && !stop.asked(); ++look) {
            usleep(10'000);
        }
        return stop.asked() ? stop.exit_code() : ExitCode::ok;
    };

    CHECK(supervisor_status(stops).exited_with(143));
}

}  // namespace brokersim
