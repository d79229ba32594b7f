// Blocks the signals and waits for them, so that none is lost between fork and wait.
#include "sim/process/signal_relay.h"

#include <cerrno>
#include <initializer_list>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <system_error>

namespace brokersim {

SignalRelay::SignalRelay() {
    sigemptyset(&blocked_);
    for (int const number : {SIGINT, SIGTERM, SIGCHLD}) {
        sigaddset(&blocked_, number);
    }
    sigprocmask(SIG_BLOCK, &blocked_, &former_);
}

SignalRelay::~SignalRelay() {
    if (relayed_ != 0) {
        std::raise(relayed_);
    }
    sigprocmask(SIG_SETMASK, &former_, nullptr);
}

void SignalRelay::enter_child() const {
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    sigprocmask(SIG_SETMASK, &former_, nullptr);
}

int SignalRelay::wait_for(pid_t child) {
    while (true) {
        int status = 0;
        pid_t const ended = waitpid(child, &status, WNOHANG);
        if (ended < 0) {
            throw std::system_error{errno, std::generic_category(), "cannot wait for a process"};
        }
        if (ended == child) {
            return status;
        }
        timespec const a_second{1, 0};  // another thread may take SIGCHLD
        if (int const number = sigtimedwait(&blocked_, nullptr, &a_second);
            number > 0 && number != SIGCHLD) {
            relayed_ = number;
            kill(child, number);
        }
    }
}

}  // namespace brokersim
