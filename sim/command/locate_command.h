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
    std::optional<std::uint64_t> seed;  // of a scenario: the first one
    std::uint64_t seeds = 300;          // to find failures in
    std::uint64_t shown = 10;
    bool json = false;
};
ExitCode locate_command(const LocateCommand& command, const std::vector<std::string>& arguments);

}  // namespace brokersim
