// LiveError: the reason why a live run cannot continue, as a message for the user.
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
    std::string timeline;  // the round's timeline so far; empty if the round had not begun
};

}  // namespace brokersim
