// The meaning and the priority of each exit code. `--help`, the man page and the reference use it.
#pragma once

#include "sim/process/exit_code.h"

#include <array>
#include <string_view>

namespace brokersim {

struct ExitCodeRow {
    ExitCode code;
    std::string_view meaning;
};

/// Sorted by priority: if several codes apply, a command exits with the first of them.
inline constexpr std::array exit_code_table = std::to_array<ExitCodeRow>({
    {ExitCode::interrupted, "stopped by SIGINT, after saving the results"},
    {ExitCode::terminated, "stopped by SIGTERM, after saving the results"},
    {ExitCode::internal, "an internal error of brokersim"},
    {ExitCode::usage, "the command line is wrong"},
    {ExitCode::scenario, "a scenario file or a patch is wrong"},
    {ExitCode::nondeterminism, "the same sources and the same seed gave two different runs"},
    {ExitCode::finding, "a finding: a rule was violated, or a planted bug was missed"},
    {ExitCode::environment, "the environment failed: disk full, out of memory, unreadable folder"},
    {ExitCode::incomplete, "shards or seeds of a campaign are missing"},
    {ExitCode::cannot_judge, "the input cannot be judged; git bisect skips such a commit"},
    {ExitCode::unsupported, "not supported here, such as a planted bug that is not built"},
    {ExitCode::inconclusive, "more than one run in a hundred was void or inconclusive"},
    {ExitCode::nothing_ran, "nothing ran: no scenario was selected, or zero seeds"},
    {ExitCode::ok, "every expectation was met; for a planted bug: it was found"},
});

}  // namespace brokersim
