// The command line of `check`, which judges a recorded history or two lists of messages.
#pragma once

#include <memory>

namespace CLI {
class App;
}

namespace brokersim {

struct CheckWords;

/// Adds its subcommand to an application, and runs it if it is on the command line.
class CheckCli {
public:
    explicit CheckCli(CLI::App& app);
    CheckCli(const CheckCli&) = delete;
    CheckCli& operator=(const CheckCli&) = delete;
    ~CheckCli();

    /// Returns the exit code.
    [[nodiscard]] int run() const;

private:
    std::unique_ptr<CheckWords> words_;
};

}  // namespace brokersim
