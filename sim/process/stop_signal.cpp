// The handler sets a flag, and takes the default action at a later signal.
#include "sim/process/stop_signal.h"

#include "sim/process/wall_clock.h"

#include <atomic>
#include <csignal>

namespace brokersim {
namespace {

volatile std::sig_atomic_t stop_signal = 0;
volatile std::sig_atomic_t hangup_deferred = 0;
std::atomic<std::int64_t> first_signal_ns = 0;

void on_signal(int number) {
    // Signals within this time count as one request to stop, because timeout(1) signals its child
    // and then the whole process group.
    constexpr std::int64_t echo_ns = second_ns / 4;
    std::int64_t const now = wall_clock_ns();
    if (std::int64_t first = 0; first_signal_ns.compare_exchange_strong(first, now)) {
        stop_signal = number;
    } else if (now - first > echo_ns) {
        std::signal(number, SIG_DFL);
        std::raise(number);
    }
}

void on_lost_output(int) {
    if (stop_signal == 0) {
        stop_signal = SIGTERM;
    }
}

void on_hangup(int number) {
    hangup_deferred = 1;
    on_lost_output(number);
}

}  // namespace

StopSignal::StopSignal() {
    stop_signal = 0;
    first_signal_ns = 0;
    std::signal(SIGINT, &on_signal);
    std::signal(SIGTERM, &on_signal);
}

StopSignal::~StopSignal() {
    std::signal(SIGINT, SIG_DFL);
    std::signal(SIGTERM, SIG_DFL);
    for (int const number : further_) {
        std::signal(number, SIG_DFL);
    }
    if (hangup_deferred != 0) {
        std::raise(SIGHUP);
    }
}

void StopSignal::catch_unless_ignored(int number, void (*handler)(int)) {
    if (std::signal(number, SIG_IGN) != SIG_IGN) {
        std::signal(number, handler);
        further_.push_back(number);
    }
}

void StopSignal::catch_lost_output() {
    catch_unless_ignored(SIGHUP, &on_lost_output);
    catch_unless_ignored(SIGPIPE, &on_lost_output);
}

void StopSignal::defer_hangup() {
    catch_unless_ignored(SIGHUP, &on_hangup);
}

bool StopSignal::asked() const {
    return stop_signal != 0;
}

ExitCode StopSignal::exit_code() const {
    return stop_signal == SIGTERM ? ExitCode::terminated : ExitCode::interrupted;
}

}  // namespace brokersim
