// Selects the mutants to run, and finds their executables and scenarios.
#pragma once

#include "sim/mutants/mutants_command.h"
#include "sim/planted/patch_file.h"
#include "sim/runner/protocol.h"

#include <string>
#include <vector>

namespace brokersim {

/// Every patch of the catalogue (faults/mutants below the working directory), sorted by name.
std::vector<PatchFile> read_catalogue();

/// The mutants that the command selects by id, name, tier, file or folder. A patch from outside
/// that cannot be read is printed and left out, and makes `code` worse.
std::vector<PatchFile> select_patches(const MutantsCommand& command, ExitCode& code);

/// A known bug that is impossible in this broker, and why.
struct ImpossibleBug {
    std::string id;
    std::string name;
    std::string why;
};
/// The impossible bugs, which are listed in a file beside the catalogue.
std::vector<ImpossibleBug> read_impossible();

/// The library's scenario file for a mutant: the one in its header, else the nightly swarm.
std::string scenario_of(const PatchFile& patch);

/// A mutant that is ready for measuring.
struct Prepared {
    PatchFile patch;
    SeedRequest request;            // its path is the scenario file to run
    std::string library_file = {};  // its scenario in the library, for the scoreboard
    std::string missing_need = {};  // why the scenario of --scenario may miss the bug
};

/// Finds or builds the executable and, unless the command measures a search, writes the scenario
/// file. The code of a CommandError says why the mutant cannot be measured: finding (the patch is
/// stale), unsupported (not built), ok (its needs cannot be met), scenario, or environment.
Prepared prepare(const PatchFile& patch, const MutantsCommand& command);

}  // namespace brokersim
