// The exit codes of all commands, for shells, CI and git bisect.
#pragma once

#include <functional>

namespace brokersim {

enum class ExitCode : int {
    ok = 0,              // every expectation met; for a planted bug: it was found
    finding = 1,         // a property violated, or an expected violation not found
    usage = 2,           // the command line is wrong
    scenario = 3,        // a scenario file is wrong
    nondeterminism = 4,  // a replay disagrees with itself
    nothing_ran = 5,     // no scenario selected, zero seeds
    inconclusive = 6,    // inconclusive or void, more than one run in a hundred
    incomplete = 7,      // a campaign with shards or seeds missing
    internal = 70,       // an error of the harness itself
    environment = 75,    // disk full, out of memory
    unsupported = 77,    // not supported here
    cannot_judge = 125,  // nothing to judge here; git bisect skips
    interrupted = 130,   // stopped by SIGINT, after saving
    terminated = 143,    // stopped by SIGTERM, after saving
};

/// The more urgent of two exit codes: 130, 143, 70, 2, 3, 4, 1, 75, 7, 125, 77, 6, 5, 0. Any other
/// code counts as 70; a child process may exit with one.
ExitCode worse(ExitCode a, ExitCode b);

/// Runs the last work of this process and returns the code to exit with. Reports an exception, and
/// checks that all of standard output has arrived.
ExitCode finish_process(const std::function<ExitCode()>& work);

}  // namespace brokersim
