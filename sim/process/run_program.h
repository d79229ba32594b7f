// Lets a child process do the work of a command, or a part of it, and waits for the child.
#pragma once

#include "sim/process/stop_signal.h"
#include "sim/process/watched_process.h"

#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

/// Reports that the watchdog has killed the work, and returns the exit code of the command.
using OnHang = std::function<ExitCode(const ProcessEnd& end)>;

/// Whether a debugger or valgrind observes this process. Neither would look at a child.
bool is_debugged();

/// Runs `work` in a watched child and returns its exit code, or that of `on_hang`, or 75 if the
/// child was killed from outside. If the child dies of another signal than SIGKILL, so does this
/// process. SIGINT and SIGTERM go to the child, and stay blocked here: call it last in a command.
///
/// Under a debugger or valgrind, and if no process can be started, `work` runs in this process and
/// without a watchdog.
ExitCode supervise(const std::function<ExitCode()>& work, const OnHang& on_hang);

/// Replaces this process by another build of this program, which gets this one's name as argv[0],
/// so that the commands that it prints for the user begin with the same name. Returns if that
/// fails.
void become_executable(const std::string& path, std::vector<std::string> arguments);

struct Captured {
    int code = 0;        // 127: the command did not start; 128 + N: signal N ended it
    std::string output;  // stdout and stderr, or stdout alone
};
struct CaptureOptions {
    bool with_errors = true;           // false: stderr is that of this process
    std::string input = {};            // the command must read all of it before it writes much
    const StopSignal* stop = nullptr;  // when it is asked, the command gets SIGTERM
    /// Sees all of the output whenever it may have grown.
    std::function<void(std::string_view)> watch = {};
};

/// Runs a command found by its path or in PATH, and keeps what it prints.
Captured run_captured(const std::vector<std::string>& command, CaptureOptions options = {});

}  // namespace brokersim
