// Finds and loads the scenarios that a command names, and the programs that can play them.
#pragma once

#include "scenarios/src/format/scenario.h"
#include "sim/process/exit_code.h"
#include "sim/process/print.h"

#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace brokersim {

/// The files that these files, folders or names select. Ends the command if one selects none.
std::vector<std::string> scenario_files(const std::vector<std::string>& names);
/// The same for a name that must select one file.
std::string scenario_file(const std::string& name);

/// Loads a scenario; prints its mistakes to stderr (or as JSON to stdout).
std::optional<Scenario> load_scenario(const std::string& path, bool json);
/// The same, but a mistake ends the command.
Scenario require_scenario(const std::string& path, bool json = false);

/// The paths of the children of a file with a matrix; without a matrix, the path itself.
std::vector<std::string> with_children(const std::string& path);

/// If the file has a matrix, prints that only its first scenario is used. For commands that take
/// one scenario.
void tell_first_child(const std::string& path);

struct Selection {
    std::vector<std::string> names;      // files, folders or names; empty: the library
    std::vector<std::string> tags = {};  // a scenario must have all of them
    std::string plant = {};              // a bug to plant in every scenario, by name or id
    std::string patch = {};              // the same for a patch file from outside the catalogue
    bool json = false;                   // prints mistakes as JSON
};

struct LoadedScenario {
    std::string path;
    Scenario scenario;
    bool is_named = false;   // the user has named it, and not its folder
    std::string patch = {};  // Selection::patch
};

/// Gives each selected scenario to `take`, and prints the mistakes of all others. Then ends the
/// command if there was a mistake, or no scenario.
void for_each_selected(const Selection& selection, const std::function<void(LoadedScenario)>& take);

/// The program with the bug that the scenario plants, built on demand; empty: this one. If there is
/// none, prints why and returns nothing.
std::optional<std::string> program_for(const Scenario& scenario);

/// For commands that observe a run in their own process. If another program must play the scenario,
/// replaces this process by that one, with these arguments. Fails with unsupported if there is
/// none.
void hand_over(const Scenario& scenario, const std::vector<std::string>& arguments);

}  // namespace brokersim
