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

    /// From now on, SIGHUP and SIGPIPE act as a first SIGTERM, however often they come. Ignored
    /// ones stay so, as under nohup.
    void catch_lost_output();
    /// The same for SIGHUP alone, which then ends the process when this object is destroyed.
    void defer_hangup();

    [[nodiscard]] bool asked() const;
    /// 130 or 143.
    [[nodiscard]] ExitCode exit_code() const;

private:
    void catch_unless_ignored(int number, void (*handler)(int));

    std::vector<int> further_;  // signals that it catches
};

}  // namespace brokersim
