// HardDeadline: ends the process if its work does not return in time.
//
// Work that asks for its budget between two runs cannot stop a broker that loops within one step.
#pragma once

#include "sim/process/exit_code.h"

#include <cstdint>
#include <string>

namespace brokersim {

/// If it still exists when its time is over, the process prints `message` to stderr and exits with
/// `code`. Only one may exist at a time.
class HardDeadline {
public:
    struct Allowance {
        std::int64_t budget_ns = 0;  // of wall-clock time
        /// Then the process, or a child that it has forked, may spin or block for so long. Waiting
        /// for a processor does not count.
        std::int64_t grace_ns = 0;
    };

    /// Forks a watchdog. If the machine refuses another process, there is no deadline.
    HardDeadline(Allowance allowance, const std::string& message, ExitCode code);
    HardDeadline(const HardDeadline&) = delete;
    HardDeadline& operator=(const HardDeadline&) = delete;
    ~HardDeadline();

private:
    static void on_signal(int signal);

    std::string message_;
    ExitCode code_;
    int watchdog_ = -1;
};

}  // namespace brokersim
