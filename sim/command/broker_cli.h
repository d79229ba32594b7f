// The commands that need our broker: enumerate, mutants and live.
#pragma once

#include "sim/process/exit_code.h"

#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace CLI {
class App;
}

namespace brokersim {

/// Runs the command on the command line; nullopt: it is none of these.
using RunBrokerCommand =
    std::function<std::optional<ExitCode>(const std::vector<std::string>& arguments)>;

/// Adds the commands, and the system plain-broker. The program of a user's system lacks this.
[[gnu::weak]] RunBrokerCommand add_broker(CLI::App& app);

}  // namespace brokersim
