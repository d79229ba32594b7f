// StopSignal: the first Ctrl-C or SIGTERM ends the work in good order, a later one kills.
#pragma once

#include "sim/process/exit_code.h"

#include <vector>

namespace brokersim {

/// While an instance exists, it catches SIGINT and SIGTERM. Only one may exist at a time.
class StopSignal {
public:
    StopSignal();
    StopSignal(const StopSignal&) = delete;
    StopSignal& operator=(const StopSignal&) = delete;
    ~StopSignal();

    /// From now on, SIGHUP and SIGPIPE request a stop as a first SIGTERM does, but never kill. A
    /// signal that is ignored, as under nohup, stays ignored.
    void catch_lost_output();
    /// Lets SIGHUP request a stop, and raises it again when this object is destroyed.
    void defer_hangup();

    [[nodiscard]] bool asked() const;
    /// The exit code after a stop: 130 for SIGINT, else 143.
    [[nodiscard]] ExitCode exit_code() const;

private:
    void catch_unless_ignored(int number, void (*handler)(int));

    std::vector<int> further_;  // the signals caught besides SIGINT and SIGTERM
};

}  // namespace brokersim
