// HardDeadline: ends the process if its work does not return in time.
//
// Work that asks for its budget between two runs cannot stop a broker that loops within one step.
#pragma once

#include "sim/harness/exit_code.h"

#include <cstdint>
#include <string>

namespace brokersim {

/// If it still exists after `seconds`, the process prints `message` to stderr and exits with
/// `code`. Only one may exist at a time.
class HardDeadline {
public:
    HardDeadline(std::int64_t seconds, std::string message, ExitCode code);
    HardDeadline(const HardDeadline&) = delete;
    HardDeadline& operator=(const HardDeadline&) = delete;
    ~HardDeadline();

private:
    static void on_signal(int signal);

    std::string message_;
    ExitCode code_;
};

}  // namespace brokersim
