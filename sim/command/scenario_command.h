// `brokersim scenario ...`: creates, checks, prints and explains scenarios.
#pragma once

#include "sim/process/exit_code.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace brokersim {

/// The output format of `check`.
enum class CheckOutput : std::uint8_t { text, json, github };

/// Reads files and folders as `run` does, and prints all their mistakes. fix: first corrects the
/// mistakes that have one clear correction.
ExitCode check_scenarios(const std::vector<std::string>& names, CheckOutput output, bool fix);

struct ListScenarios {
    std::vector<std::string> names;  // files, folders or names; empty: the library
    std::vector<std::string> tags;   // a scenario must have all of them
    bool json = false;
};
ExitCode list_scenarios_command(const ListScenarios& command);

struct ShowScenario {
    std::string name;
    bool resolved = false;              // with every default filled in; else as written
    bool origin = false;                // one line per value, with the file and line that set it
    std::string diff;                   // another scenario to compare with; empty: none
    std::optional<std::uint64_t> seed;  // print only the values that this seed draws
    bool json = false;
};
ExitCode show_scenario(const ShowScenario& command);

/// Writes FOLDER/NAME.json, or the file whose path is given as the name; never overwrites one.
ExitCode new_scenario_command(const std::string& name, const std::string& base,
                              const std::string& folder);

/// Formats files. check: changes nothing, and lists the files that would change (exit 1 if any).
ExitCode format_scenarios(const std::vector<std::string>& names, bool check);

struct DocCommand {
    std::vector<std::string> words;  // empty: the guide
    bool schema = false;             // print the JSON schema instead
    bool coverage = false;           // print which scenario covers which row of the catalogues
};
ExitCode doc_command(const DocCommand& command);

/// Previews a scenario, or every child of a matrix. Exits with 6 if it warns: a fault or probe that
/// never happened tests nothing.
ExitCode preview_command(const std::string& name, std::uint64_t seeds, bool json,
                         const std::vector<std::string>& arguments);

}  // namespace brokersim
