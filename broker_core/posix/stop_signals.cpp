// signalfd, and a thread that reads it while the event loop does not run.
#include "broker_core/posix/stop_signals.h"

#include <csignal>
#include <cstdlib>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/signalfd.h>
#include <unistd.h>

namespace broker::posix {

StopSignals::StopSignals() {
    sigset_t stops;
    sigemptyset(&stops);
    sigaddset(&stops, SIGTERM);
    sigaddset(&stops, SIGINT);
    // Linux queues a blocked signal even if the process ignores it.
    struct sigaction inherited{};
    ::sigaction(SIGHUP, nullptr, &inherited);
    if (inherited.sa_handler != SIG_IGN) {
        sigaddset(&stops, SIGHUP);
    }
    ::sigprocmask(SIG_BLOCK, &stops, nullptr);
    descriptor_ = ::signalfd(-1, &stops, SFD_NONBLOCK | SFD_CLOEXEC);
}

StopSignals::~StopSignals() {
    ::close(descriptor_);
}

int StopSignals::take() const {
    signalfd_siginfo info{};
    bool const came = ::read(descriptor_, &info, sizeof info) == sizeof info;
    return came ? static_cast<int>(info.ssi_signo) : 0;
}

StopAtOnce::StopAtOnce(const StopSignals& signals, Log& log)
    : over_{::eventfd(0, EFD_CLOEXEC)}, watch_{[this, &signals, &log] {
          pollfd asked[] = {{signals.descriptor(), POLLIN, 0}, {over_, POLLIN, 0}};
          while (::poll(asked, 2, -1) < 0) {
          }
          if (asked[1].revents == 0) {
              log.say("stopped while it read its log");
              std::_Exit(0);
          }
      }} {}

StopAtOnce::~StopAtOnce() {
    std::uint64_t const one = 1;
    (void)!::write(over_, &one, sizeof one);
    watch_.join();
    ::close(over_);
}

}  // namespace broker::posix
