// `brokersim enumerate`: runs the real recovery on the disk images that a crash of one small log
// may leave, or plays every simultaneous power loss of a small cluster.
#pragma once

#include "sim/enumerate/enumeration.h"
#include "sim/process/exit_code.h"

#include <cstdint>
#include <string>
#include <vector>

namespace brokersim {

struct EnumerateCommand {
    std::string scenario;  // a file or a library name
    std::uint64_t seed = 1;
    std::string state;  // empty: all states
    enumeration::Nested nested = enumeration::Nested::shaped;
    bool cluster = false;  // all brokers lose power at once
    bool json = false;
};

/// If the scenario plants a bug, a finding is expected: exit ok with one, finding without. Other
/// exit codes: usage (--state is not a state), scenario (not valid, or too large), inconclusive
/// (with --cluster: more than 1 % of the runs were), unsupported (the planted bug is not built).
ExitCode enumerate_command(const EnumerateCommand& command,
                           const std::vector<std::string>& arguments);

}  // namespace brokersim
