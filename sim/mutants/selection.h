// Selects the mutants to run, and finds their executables and scenarios.
#pragma once

#include "sim/mutants/mutants_command.h"
#include "sim/mutants/patch_file.h"

#include <cstdint>
#include <expected>
#include <string>
#include <vector>

namespace brokersim {

/// Every patch of the catalogue (faults/mutants below the working directory), sorted by name.
/// Prints errors in patch headers. Fails with ExitCode::scenario, or nothing_ran if there is no
/// catalogue.
std::expected<std::vector<PatchFile>, ExitCode> read_catalogue();

/// The mutants of the catalogue that the command selects by id, name or tier. Prints an error for
/// an unknown id or name.
std::expected<std::vector<PatchFile>, ExitCode> select(const std::vector<PatchFile>& catalogue,
                                                       const MutantsCommand& command);

/// The patches from outside the catalogue that the command names. Prints each one that cannot be
/// read; `unusable` counts them.
std::vector<PatchFile> read_outside(const MutantsCommand& command, std::uint64_t& unusable);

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

enum class Readiness : std::uint8_t { ready, stale, not_built, not_applicable, wrong, unwritten };
/// The exit code of a command that could not measure a mutant for this reason.
ExitCode exit_code_of(Readiness readiness);

/// A mutant that is prepared for measuring.
struct Prepared {
    PatchFile patch;
    Readiness readiness = Readiness::ready;
    /// Why the mutant cannot be measured or, if it can, why its scenario may miss the bug.
    std::string why;
    std::string executable;
    std::string library_file;  // its scenario in the library, for the scoreboard
    std::string path;          // the scenario file to run
};

/// Finds or builds the executables, and writes the scenario files. clean: the executable without a
/// bug; a mutant must be built from the same sources.
std::vector<Prepared> prepare(const std::vector<PatchFile>& patches, const MutantsCommand& command,
                              const std::string& clean);
/// The same without scenarios.
std::vector<Prepared> prepare_executables(const std::vector<PatchFile>& patches,
                                          const std::string& clean);

}  // namespace brokersim
