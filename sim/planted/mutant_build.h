// Builds executables with planted bugs on demand, so that only those cost time that a scenario
// plants.
#pragma once

#include <string>
#include <vector>

namespace brokersim {

/// Path of the executable with that planted bug; empty if it was not built, or from other sources
/// than this one: it would have the bug in another broker.
std::string current_mutant(const std::string& name);

/// How people get planted bugs that are not built: a line and a command.
std::string how_to_build_mutants();

/// Whether this executable stands in a build folder, which can build planted bugs.
bool can_build_mutants();

/// names: of planted bugs. Builds the executables that are missing, or that belong to other sources
/// than this one, if this one stands in a build folder. Says which cannot be built, and why: their
/// patch may no longer apply. Without a build folder nothing happens.
void build_mutants(std::vector<std::string> names);

/// Builds the planted bug with the source lines that a debugger needs, if this is a checkout.
/// Returns that executable, else current_mutant().
std::string mutant_for_debugger(const std::string& name);

/// The option that lets ninja run as many compilers as fit. Its own default ignores memory limits.
std::string ninja_jobs();

}  // namespace brokersim
