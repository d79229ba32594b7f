// SignalRelay: lets a child process stop in good order before its parent does.
#pragma once

#include <csignal>
#include <sys/types.h>

namespace brokersim {

/// Create it before the fork. SIGINT and SIGTERM go to the child first, and reach this process when
/// the instance ends.
class SignalRelay {
public:
    SignalRelay();
    SignalRelay(const SignalRelay&) = delete;
    SignalRelay& operator=(const SignalRelay&) = delete;
    ~SignalRelay();

    /// The child calls it. It then also dies with its parent.
    void enter_child() const;
    /// Returns the status of waitpid; throws std::system_error if that fails.
    int wait_for(pid_t child);

private:
    sigset_t blocked_{};
    sigset_t former_{};
    int relayed_ = 0;
};

}  // namespace brokersim
