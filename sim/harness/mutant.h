// Selects the executable for a scenario: the clean one, or the one with its planted bug.
#pragma once

#include "sim/harness/stop_signal.h"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

/// Name of the bug planted in this executable; empty in the clean one.
std::string_view planted_mutant();

/// The mutant's name for `plant`, which is its id or its name; `plant` itself if the catalogue has
/// neither.
std::string mutant_name(const std::string& plant);

/// Path of the executable with that mutant, beside this one; empty if it was not built.
std::string mutant_executable(const std::string& name);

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
