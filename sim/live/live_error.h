// LiveError: why a live run cannot go on, in words for its user.
#pragma once

#include "sim/process/exit_code.h"

#include <stdexcept>
#include <string>

namespace brokersim {

/// Thrown where a round cannot be played: no broker answers, a port is taken, a full disk. It never
/// stands for a finding.
struct LiveError : std::runtime_error {
    LiveError(ExitCode why, const std::string& text) : std::runtime_error{text}, code{why} {}

    ExitCode code;
    std::string timeline;  // of the round so far, if it had begun
};

}  // namespace brokersim
