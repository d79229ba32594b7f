// The exit codes of all commands, for shells, CI and git bisect.
#pragma once

#include <functional>

namespace brokersim {

/// exit_code_table.h has the meaning of each; a new code needs a row there.
enum class ExitCode : int {
    ok = 0,
    finding = 1,
    usage = 2,
    scenario = 3,
    nondeterminism = 4,
    nothing_ran = 5,
    inconclusive = 6,
    incomplete = 7,
    internal = 70,
    environment = 75,
    unsupported = 77,
    cannot_judge = 125,
    interrupted = 130,
    terminated = 143,
};

/// The code with the higher priority in exit_code_table.h. A code that is not in that table counts
/// as `internal`; a child process may exit with one.
ExitCode worse(ExitCode a, ExitCode b);

/// Runs the last work of this process and returns the code to exit with. Reports an exception, and
/// checks that all of standard output has arrived.
ExitCode finish_process(const std::function<ExitCode()>& work);

}  // namespace brokersim
