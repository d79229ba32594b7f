// The exit codes of all commands, for shells, CI and git bisect.
#pragma once

#include <fmt/format.h>

#include <array>
#include <expected>
#include <functional>
#include <stdexcept>
#include <string>
#include <string_view>

namespace brokersim {

/// A new code needs a row in exit_code_table.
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

/// The code with the higher priority. A code that is not in the table counts as `internal`; a child
/// process may exit with one.
ExitCode worse(ExitCode a, ExitCode b);

/// Ends a command, or the part of it that reporting_errors() runs. An empty text means that the
/// reason has been printed.
struct CommandError : std::runtime_error {
    CommandError(ExitCode why, const std::string& text) : std::runtime_error{text}, code{why} {}
    ExitCode code;
};

template <class... Values>
[[noreturn]] void fail_with(ExitCode code, fmt::format_string<Values...> text, Values&&... values) {
    throw CommandError{code, fmt::format(text, std::forward<Values>(values)...)};
}

/// The value of `result`. Its error ends the command, with `context` in front of it.
template <class T>
T value_or_fail(std::expected<T, std::string> result, ExitCode code,
                std::string_view context = "") {
    if (!result) {
        fail_with(code, "{}{}{}", context, context.empty() ? "" : ": ", result.error());
    }
    return std::move(result).value();
}

/// Ends the command if a write to `path`, or a check that it is writable, has failed.
inline void require_written(std::expected<void, std::string> result, const std::string& path) {
    value_or_fail(std::move(result), ExitCode::environment, "cannot write " + path);
}

/// Returns the code of `work`. If that throws a CommandError, prints it and returns its code.
ExitCode reporting_errors(const std::function<ExitCode()>& work);

/// Runs the last work of this process and returns the code to exit with. Reports any exception, and
/// checks that all of standard output has arrived.
ExitCode finish_process(const std::function<ExitCode()>& work);

}  // namespace brokersim
