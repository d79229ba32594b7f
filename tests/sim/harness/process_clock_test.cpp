// Tests of hang timers: a spin and a block count, and waiting for a processor does not.
#include "sim/process/process_clock.h"

#include "sim/process/hard_deadline.h"
#include "sim/process/wall_clock.h"

#include <catch2/catch.hpp>

#include <csignal>
#include <functional>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

namespace brokersim {
namespace {

constexpr std::int64_t tenth_ns = second_ns / 10;

/// A forked process, which ends with its work or with this object.
class Forked {
public:
    explicit Forked(const std::function<void()>& work) : pid_{fork()} {
        if (pid_ == 0) {
            prctl(PR_SET_PDEATHSIG, SIGKILL);
            work();
            _exit(0);
        }
    }
    Forked(const Forked&) = delete;
    Forked& operator=(const Forked&) = delete;
    ~Forked() {
        if (pid_ > 0) {
            kill(pid_, SIGKILL);
            waitpid(pid_, nullptr, 0);
        }
    }

    [[nodiscard]] pid_t pid() const { return pid_; }
    int exit_code() {
        int status = 0;
        waitpid(pid_, &status, 0);
        pid_ = -1;
        return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
    }

private:
    pid_t pid_;
};

/// Both end after a minute, so that a broken timer fails its test.
void spin_a_minute() {
    while (cpu_ns() < 60 * second_ns) {
    }
}
void block_a_minute() {
    sleep(60);
}

void move_to_processor(int processor) {
    cpu_set_t one{};
    CPU_SET(static_cast<std::size_t>(processor), &one);
    sched_setaffinity(0, sizeof one, &one);
}

/// Beside a process that spins there, this one gets about a tenth of the processor.
void starve_on(int processor) {
    move_to_processor(processor);
    setpriority(PRIO_PROCESS, 0, getpriority(PRIO_PROCESS, 0) + 10);
}

ProcessClock::Reading after_a_second(const Forked& process) {
    ProcessClock clock;
    clock.start(process.pid());
    ProcessClock::Reading reading;
    for (int look = 0; look < 10; ++look) {
        usleep(100'000);
        reading = clock.read();
    }
    return reading;
}

int exit_code_under_deadline(const std::function<void()>& work) {
    return Forked{[&] {
               HardDeadline const deadline{{tenth_ns, 3 * tenth_ns}, "", ExitCode::inconclusive};
               work();
           }}
        .exit_code();
}

}  // namespace

TEST_CASE("process clock: a process that sleeps or is stopped is blocked", "[sim]") {
    Forked const sleeper{block_a_minute};
    Forked const stopped{spin_a_minute};
    kill(stopped.pid(), SIGSTOP);

    CHECK(after_a_second(sleeper).blocked_ns > 3 * tenth_ns);
    CHECK(after_a_second(stopped).blocked_ns > 3 * tenth_ns);
}

TEST_CASE("process clock: waiting for a processor counts for nothing", "[sim]") {
    int const processor = sched_getcpu();
    Forked const rival{[&] {
        move_to_processor(processor);
        spin_a_minute();
    }};
    Forked const starved{[&] {
        starve_on(processor);
        spin_a_minute();
    }};
    std::int64_t const began_ns = wall_clock_ns();
    ProcessClock::Reading const reading = after_a_second(starved);

    CHECK(reading.blocked_ns == 0);
    CHECK(reading.cpu_ns < (wall_clock_ns() - began_ns) * 2 / 3);
    CHECK(exit_code_under_deadline([&] {
              starve_on(processor);
              while (cpu_ns() < 2 * tenth_ns) {
              }
          }) == 0);
}

TEST_CASE("hard deadline: it ends a spin and a block, also those of a child", "[sim]") {
    for (auto* const hang : {spin_a_minute, block_a_minute}) {
        CHECK(exit_code_under_deadline(hang) == static_cast<int>(ExitCode::inconclusive));
        CHECK(exit_code_under_deadline([&] { Forked{hang}.exit_code(); }) ==
              static_cast<int>(ExitCode::inconclusive));
    }
}

}  // namespace brokersim
