// An alarm, and its signal handler.
#include "sim/harness/hard_deadline.h"

#include "broker_core/base/check.h"

#include <algorithm>
#include <csignal>
#include <unistd.h>
#include <utility>

namespace brokersim {
namespace {

const HardDeadline* pending = nullptr;  // read by the signal handler; written while no alarm is set

}  // namespace

HardDeadline::HardDeadline(std::int64_t seconds, std::string message, ExitCode code)
    : message_{std::move(message)}, code_{code} {
    CHECK(pending == nullptr);
    pending = this;
    std::signal(SIGALRM, &HardDeadline::on_signal);
    alarm(static_cast<unsigned>(std::clamp<std::int64_t>(seconds, 1, INT32_MAX)));
}

HardDeadline::~HardDeadline() {
    alarm(0);
    pending = nullptr;
}

void HardDeadline::on_signal(int /*signal*/) {
    [[maybe_unused]] auto const written =
        write(STDERR_FILENO, pending->message_.data(), pending->message_.size());
    _exit(static_cast<int>(pending->code_));
}

}  // namespace brokersim
