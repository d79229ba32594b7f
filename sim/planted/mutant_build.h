// Builds the program of a planted bug on demand, from the catalogue or from any patch.
#pragma once

#include "sim/planted/patch_file.h"

#include <string>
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
/// failed, for example because its patch no longer applies. Skips empty names. Does nothing outside
/// a build folder.
void build_mutants(std::vector<std::string> names);

/// Builds brokersim with a broker that is not optimised and has its variables, and returns its
/// path. Outside a build folder, returns this program.
std::string program_for_debugger();

enum class BuiltFor : std::uint8_t { runs, debugger };

/// Builds brokersim with a patch, within the build folder, and returns
/// its path. Fails with `scenario` if the patch does not apply or compile, and else with
/// `unsupported`.
std::string build_patched(const PatchFile& patch, BuiltFor purpose = BuiltFor::runs);

/// Builds a target of ninja, if this is a build folder. Returns why that failed, or "".
std::string build_target(const std::string& target);

/// The path of brokersim-search, whose broker reports its coverage. Builds it if necessary. Fails
/// with `unsupported` if there is none of the same sources as this program.
std::string search_executable();

}  // namespace brokersim
