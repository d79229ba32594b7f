// `brokersim enumerate --cluster`: what it prints and which exit code it is.
#pragma once

#include "scenarios/src/format/scenario.h"
#include "sim/command/enumerate_command.h"
#include "sim/engine/run_watch.h"

#include <string>

namespace brokersim {

/// path: of the scenario file, for the commands that are printed.
ExitCode enumerate_cluster(const EnumerateCommand& command, const Scenario& scenario,
                           const std::string& path, RunWatch& watch);

}  // namespace brokersim
