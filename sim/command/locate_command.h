// `brokersim locate`: ranks the functions of the broker by suspicion.
#pragma once

#include "sim/process/exit_code.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace brokersim {

struct LocateCommand {
    std::string subject;                // a bundle, or a scenario
    std::optional<std::uint64_t> seed;  // for a scenario: the first seed to run
    std::uint64_t seeds = 300;          // runs in which to look for more failures
    std::uint64_t shown = 10;
    bool json = false;
};
ExitCode locate_command(const LocateCommand& command, const std::vector<std::string>& arguments);

}  // namespace brokersim
