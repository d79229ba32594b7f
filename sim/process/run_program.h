// Runs another program and waits for it.
#pragma once

#include "sim/process/stop_signal.h"

#include <cstdint>
#include <string>
#include <vector>

namespace brokersim {

/// Runs another executable with these arguments as a child process; returns its exit code, 75 if it
/// was killed, or 70 if it crashed. SIGINT and SIGTERM reach the child first.
int run_executable(const std::string& path, const std::vector<std::string>& arguments);
/// Replaces this process by another executable, so that a debugger follows. Returns if it cannot.
void become_executable(const std::string& path, const std::vector<std::string>& arguments);

/// Exit code of a command: 127 if it could not be started, 128 + N if signal N ended it.
struct Captured {
    int code = 0;
    std::string output;  // stdout and stderr, or stdout alone
};
enum class Streams : std::uint8_t { both, output_only };
/// Runs a command found by its path or in PATH, and keeps what it prints. Passes `stop` on to it.
Captured run_captured(const std::vector<std::string>& command, Streams streams = Streams::both,
                      const StopSignal* stop = nullptr);

}  // namespace brokersim
