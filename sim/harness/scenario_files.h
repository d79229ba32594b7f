// What all commands share: finding and reading scenarios, and choosing their executable.
#pragma once

#include "scenarios/src/format/scenario.h"
#include "sim/process/exit_code.h"
#include "sim/process/print.h"

#include <optional>
#include <string>
#include <vector>

namespace brokersim {

/// Loads a scenario; prints its mistakes to stderr (or as JSON to stdout).
std::optional<Scenario> load_scenario(const std::string& path, bool json);

/// Whether the scenario has all of these tags.
bool has_tags(const Scenario& scenario, const std::vector<std::string>& tags);

/// Whether this executable may run the scenario. If another one must, runs that one with the same
/// arguments and returns its exit code.
std::optional<ExitCode> hand_over(const Scenario& scenario,
                                  const std::vector<std::string>& arguments);

/// The paths of the children of a file with a matrix; without a matrix, the path itself.
std::vector<std::string> with_children(const std::string& path);
/// For commands that take one scenario: says which one a file with a matrix stands for.
void tell_first_child(const std::string& path);

}  // namespace brokersim
