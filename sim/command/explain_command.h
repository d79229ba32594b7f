// `brokersim explain` and `export`: a run described in words, or in the formats of other tools.
#pragma once

#include "sim/process/exit_code.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace brokersim {

struct ExplainCommand {
    std::string subject;                // a bundle, or a scenario
    std::optional<std::uint64_t> seed;  // required if the subject is a scenario
    std::string message;                // "PRODUCER/NUMBER"; empty: the messages of the failure
    bool verbose = false;
};
struct ExportCommand {
    std::string subject;
    std::optional<std::uint64_t> seed;
    std::string format;  // history, jepsen, perfetto, shiviz
    /// For shiviz; empty: the messages of the failure, or all if the run passes.
    std::string message;
};
/// Prints the run to stdout in another format.
ExitCode export_command(const ExportCommand& command, const std::vector<std::string>& arguments);

/// Prints the description to stdout. Exits with 0 whether or not the run failed.
ExitCode explain_command(const ExplainCommand& command, const std::vector<std::string>& arguments);

}  // namespace brokersim
