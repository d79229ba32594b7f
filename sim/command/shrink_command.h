// `brokersim shrink`: the smallest scenario with the same failure, written as a file.
#pragma once

#include "sim/process/exit_code.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace brokersim {

struct ShrinkCommand {
    std::string subject;                // a bundle, or a scenario
    std::optional<std::uint64_t> seed;  // required if the subject is a scenario
    std::string out;                    // the file; empty: shrunk.json in the bundle
    std::int64_t budget_ns = 60'000'000'000;
    bool json = false;
};
/// Exit codes: 0 if the file was written and fails as the original does; 130 if it was written
/// after Ctrl-C; 6 if the run does not fail with its faults as a script, or an attempt hangs; 75 if
/// the file cannot be written.
ExitCode shrink_command(const ShrinkCommand& command, const std::vector<std::string>& arguments);

}  // namespace brokersim
