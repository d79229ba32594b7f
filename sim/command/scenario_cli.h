// The command line of `brokersim scenario`.
#pragma once

#include "sim/process/exit_code.h"

#include <memory>
#include <string>
#include <vector>

namespace CLI {
class App;
}

namespace brokersim {

struct ScenarioWords;

/// Adds `scenario` and its subcommands to an application, and runs the one on the command line.
class ScenarioCli {
public:
    explicit ScenarioCli(CLI::App& app);
    ScenarioCli(const ScenarioCli&) = delete;
    ScenarioCli& operator=(const ScenarioCli&) = delete;
    ~ScenarioCli();

    [[nodiscard]] bool asked() const;
    /// arguments: the whole command line, passed on to the executable with a planted bug.
    ExitCode run(const std::vector<std::string>& arguments) const;

private:
    std::unique_ptr<ScenarioWords> words_;
};

}  // namespace brokersim
