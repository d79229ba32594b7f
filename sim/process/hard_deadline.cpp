// A watchdog process, because only another process can tell a blocked one from one that waits for a
// processor.
#include "sim/process/hard_deadline.h"

#include "broker_core/base/check.h"
#include "files/console.h"
#include "files/text_input.h"
#include "sim/process/process_clock.h"
#include "sim/process/wall_clock.h"

#include <fmt/core.h>

#include <cerrno>
#include <csignal>
#include <sstream>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>
#include <utility>

namespace brokersim {
namespace {

const HardDeadline* pending =
    nullptr;  // read by the signal handler; written while no watchdog runs

/// The process on which the work depends: a child of `parent` while one lives, else `parent`.
pid_t process_at_work(pid_t parent) {
    std::istringstream children{
        read_bytes(fmt::format("/proc/{0}/task/{0}/children", parent)).value_or("")};
    for (pid_t child = 0; children >> child;) {
        if (child != getpid() && state_of_process(child) != ProcessState::ended) {
            return child;
        }
    }
    return parent;
}

/// An exception ends the watchdog, so that it never returns into the code of its parent.
[[noreturn]] void be_watchdog(pid_t parent, HardDeadline::Allowance allowance) noexcept {
    constexpr useconds_t look_every_us = 100'000;
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    std::int64_t const began_ns = wall_clock_ns();
    ProcessClock clock;
    pid_t watched = 0;
    while (getppid() == parent) {
        usleep(look_every_us);
        if (wall_clock_ns() - began_ns < allowance.budget_ns) {
            continue;
        }
        pid_t const at_work = process_at_work(parent);
        bool const is_suspended = state_of_process(parent) == ProcessState::stopped;
        if (std::exchange(watched, at_work) != at_work || is_suspended) {
            clock.start(watched);
        }
        if (auto const used = clock.read(); used.cpu_ns + used.blocked_ns > allowance.grace_ns) {
            kill(parent, SIGALRM);
            break;
        }
    }
    _exit(0);
}

}  // namespace

HardDeadline::HardDeadline(Allowance allowance, const std::string& message, ExitCode code)
    : message_{console_safe(message)}, code_{code} {
    CHECK(pending == nullptr);
    pending = this;
    std::signal(SIGALRM, &HardDeadline::on_signal);
    pid_t const parent = getpid();
    pid_t const child = fork();
    if (child == 0) {
        be_watchdog(parent, allowance);
    }
    watchdog_ = child;
}

HardDeadline::~HardDeadline() {
    std::signal(SIGALRM, SIG_IGN);
    if (watchdog_ > 0) {
        kill(watchdog_, SIGKILL);
        while (waitpid(watchdog_, nullptr, 0) < 0 && errno == EINTR) {
        }
    }
    pending = nullptr;
}

void HardDeadline::on_signal(int /*signal*/) {
    [[maybe_unused]] auto const written =
        write(STDERR_FILENO, pending->message_.data(), pending->message_.size());
    _exit(static_cast<int>(pending->code_));
}

}  // namespace brokersim
