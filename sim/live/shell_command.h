// ShellCommand: a command of the user, which runs while this program goes on.
#pragma once

#include "sim/process/subprocess.h"

#include <chrono>
#include <cstdio>
#include <map>
#include <memory>
#include <optional>
#include <string>

namespace brokersim {

struct ShellScript {
    std::string text;
    std::map<std::string, std::string> variables;  // added to the environment of this program
};

class ShellCommand {
public:
    /// Starts `/bin/sh -c text` in a session of its own, without input: a Ctrl-C at the terminal
    /// must not end it, nor a broker that it leaves running. Throws CommandError.
    explicit ShellCommand(const ShellScript& script);

    /// The shell's exit code, 128 or more for a signal; nullopt while it runs. Processes that it
    /// started in the background may outlive it.
    std::optional<int> exit_code();
    /// Like exit_code(), but waits up to `patience` for the shell to end.
    std::optional<int> exit_code_within(std::chrono::milliseconds patience);
    /// The beginning of what the command has printed.
    [[nodiscard]] std::string output() const;

private:
    struct Close {
        void operator()(std::FILE* file) const { std::fclose(file); }
    };

    // The command's output goes to this file. A broker that the command leaves running would block
    // on a pipe or die of SIGPIPE.
    std::unique_ptr<std::FILE, Close> output_;
    // Its destructor kills a shell that still runs, and the processes that the shell has started.
    std::optional<Subprocess> shell_;
};

}  // namespace brokersim
