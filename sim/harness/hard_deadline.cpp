// Counts alarms of one second, so that a suspension of the process counts as one.
#include "sim/harness/hard_deadline.h"

#include "broker_core/base/check.h"

#include <algorithm>
#include <csignal>
#include <unistd.h>
#include <utility>

namespace brokersim {
namespace {

const HardDeadline* pending = nullptr;  // read by the signal handler; written while no alarm is set
volatile std::sig_atomic_t seconds_left = 0;

}  // namespace

HardDeadline::HardDeadline(std::int64_t seconds, std::string message, ExitCode code)
    : message_{std::move(message)}, code_{code} {
    CHECK(pending == nullptr);
    pending = this;
    std::signal(SIGALRM, &HardDeadline::on_signal);
    seconds_left = static_cast<int>(std::clamp<std::int64_t>(seconds, 1, INT32_MAX));
    alarm(1);
}

HardDeadline::~HardDeadline() {
    std::signal(SIGALRM, SIG_IGN);  // a pending one would set the next alarm
    alarm(0);
    pending = nullptr;
}

void HardDeadline::on_signal(int /*signal*/) {
    if (seconds_left > 1) {
        seconds_left = seconds_left - 1;
        alarm(1);
        return;
    }
    [[maybe_unused]] auto const written =
        write(STDERR_FILENO, pending->message_.data(), pending->message_.size());
    _exit(static_cast<int>(pending->code_));
}

}  // namespace brokersim
