// Loads scenarios for commands, and chooses the executable that can run each.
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

/// Returns nothing if this executable has the bug that the scenario plants (or both have none).
/// Otherwise runs the right executable with the same arguments and returns its exit code, or
/// unsupported if there is none.
std::optional<ExitCode> hand_over(const Scenario& scenario,
                                  const std::vector<std::string>& arguments);

/// The paths of the children of a file with a matrix; without a matrix, the path itself.
std::vector<std::string> with_children(const std::string& path);
/// If the file has a matrix, prints that only its first scenario is used. For commands that take
/// one scenario.
void tell_first_child(const std::string& path);

}  // namespace brokersim
