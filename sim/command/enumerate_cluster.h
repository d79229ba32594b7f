// `brokersim enumerate --cluster`: plays the power losses of a cluster, and prints the findings.
#pragma once

#include "scenarios/src/format/scenario.h"
#include "sim/command/enumerate_command.h"
#include "sim/engine/run_watch.h"

#include <string>

namespace brokersim {

/// Runs the enumeration and returns its exit code. path: the scenario file, for printed commands.
ExitCode enumerate_cluster(const EnumerateCommand& command, const Scenario& scenario,
                           const std::string& path, RunWatch& watch);

}  // namespace brokersim
