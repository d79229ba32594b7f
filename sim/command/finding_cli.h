// The command line of replay, explain, report, shrink and export.
#pragma once

#include "sim/process/exit_code.h"

#include <memory>
#include <string>
#include <vector>

namespace CLI {
class App;
}

namespace brokersim {

struct FindingWords;

/// Adds its subcommands to an application, and runs the one on the command line.
class FindingCli {
public:
    explicit FindingCli(CLI::App& app);
    FindingCli(const FindingCli&) = delete;
    FindingCli& operator=(const FindingCli&) = delete;
    ~FindingCli();

    [[nodiscard]] bool asked() const;
    /// arguments: the whole command line, passed on to the executable with a planted bug.
    ExitCode run(const std::vector<std::string>& arguments) const;

private:
    std::unique_ptr<FindingWords> words_;
};

}  // namespace brokersim
