// The handler sets a flag and restores the default action for the next signal.
#include "sim/harness/stop_signal.h"

#include <csignal>

namespace brokersim {
namespace {

volatile std::sig_atomic_t stop_signal = 0;

void on_signal(int number) {
    stop_signal = number;
    std::signal(SIGINT, SIG_DFL);
    std::signal(SIGTERM, SIG_DFL);
}

void on_lost_output(int) {
    if (stop_signal == 0) {
        stop_signal = SIGTERM;
    }
}

}  // namespace

StopSignal::StopSignal() {
    stop_signal = 0;
    std::signal(SIGINT, &on_signal);
    std::signal(SIGTERM, &on_signal);
}

StopSignal::~StopSignal() {
    std::signal(SIGINT, SIG_DFL);
    std::signal(SIGTERM, SIG_DFL);
    for (int const number : further_) {
        std::signal(number, SIG_DFL);
    }
}

void StopSignal::catch_lost_output() {
    for (int const number : {SIGHUP, SIGPIPE}) {
        if (std::signal(number, SIG_IGN) != SIG_IGN) {
            std::signal(number, &on_lost_output);
            further_.push_back(number);
        }
    }
}

bool StopSignal::asked() const {
    return stop_signal != 0;
}

ExitCode StopSignal::exit_code() const {
    return stop_signal == SIGTERM ? ExitCode::terminated : ExitCode::interrupted;
}

}  // namespace brokersim
