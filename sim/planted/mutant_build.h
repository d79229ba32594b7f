// Builds the program of a planted bug on demand, when a scenario first plants that bug.
#pragma once

#include "sim/process/run_program.h"

#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

/// Path of the program with the planted bug `name`. Empty if it is not built, or was built from
/// other sources than the running program and so holds another version of the broker.
std::string current_mutant(const std::string& name);

/// Tells the user which command builds or installs the planted bugs.
std::string how_to_build_mutants();

/// True in the clean program of a build folder; an installed one cannot build planted bugs.
bool can_build_mutants();

/// Builds the named planted bugs unless their programs are current, and prints why any of them
/// failed, for example because its patch no longer applies. Does nothing outside a build folder.
void build_mutants(std::vector<std::string> names);

/// Builds the planted bug with the source lines that a debugger needs, if this is a checkout.
/// Returns the path of that program, or else current_mutant().
std::string mutant_for_debugger(const std::string& name);

/// Builds a target of ninja, if this is a build folder. Returns why that failed, or "".
std::string build_target(const std::string& target);

/// Runs ninja with as many compilers as fit; its own default ignores memory limits. Prints its
/// progress every ten seconds.
Captured run_ninja(const std::string& folder, const std::vector<std::string>& arguments);

/// The path of brokersim-search, whose broker reports its coverage. Builds it if necessary. Empty
/// if there is none of the same sources as this program.
std::string search_executable();
inline constexpr std::string_view search_is_missing =
    "brokersim-search is not beside this program, or was built from other sources";

}  // namespace brokersim
