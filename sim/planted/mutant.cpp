// Finds and runs the executables with planted bugs.
#include "sim/planted/mutant.h"

#include "faults/mutant_table.h"
#include "files/installation.h"
#include "sim/planted/planted_name.h"
#include "sim/process/own_executable.h"

#include <filesystem>

namespace brokersim {
namespace {

std::string_view planted_prefix = "brokersim-";

}  // namespace

void name_planted_programs(std::string_view prefix) {
    planted_prefix = prefix;
}

std::string planted_program(const std::string& name) {
    return std::string{planted_prefix} + name;
}

std::string_view planted_mutant() {
    return planted_name();
}

std::string mutant_name(const std::string& plant) {
    const MutantRow* const row = find_mutant(plant);
    return row == nullptr ? plant : std::string{row->name};
}

std::string mutant_executable(const std::string& name) {
    std::error_code error;
    std::filesystem::path folder = std::filesystem::path{own_executable()}.parent_path();
    if (planted_mutant().empty()) {
        // The programs with planted bugs are in PREFIX/lib/brokersim if this is
        // PREFIX/bin/brokersim. In a build they are in the folder "mutants" beside this program.
        folder = installed_files().empty() ? folder / "mutants"
                                           : folder.parent_path() / "lib" / "brokersim";
    }
    std::filesystem::path const path = folder / planted_program(name);
    return std::filesystem::exists(path, error) ? path.string() : "";
}

}  // namespace brokersim
