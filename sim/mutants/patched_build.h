// Builds an executable with a bug from outside the catalogue, in the build tree of this one.
//
// The patch is applied to a copy of the source. The copy is compiled as the original was and linked
// before the same archives, as faults/mutants/CMakeLists.txt does for the catalogue. The commands
// come from the build tree itself (ninja -t commands). Nothing is written outside that tree.
#pragma once

#include "sim/mutants/patch_file.h"
#include "sim/process/exit_code.h"

#include <expected>
#include <string>

namespace brokersim {

struct BuildTree {
    std::string folder;
    std::string source;  // source folder
    std::string ninja;   // path of the program
};

struct BuildError {
    ExitCode code = ExitCode::unsupported;
    std::string text;
};

/// Finds the build tree that contains `executable`. Errors: unsupported, if there is none, or it
/// does not use ninja.
std::expected<BuildTree, BuildError> find_build_tree(const std::string& executable);

/// Brings brokersim up to date, then builds brokersim-NAME and returns its path. Errors: scenario,
/// the patch does not apply or does not compile; unsupported, there is no compiler, or the build
/// fails.
std::expected<std::string, BuildError> build_patched(const PatchFile& patch, const BuildTree& tree);

}  // namespace brokersim
