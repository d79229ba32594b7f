// Finds scenario files by path, by folder, or by their unique name.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

/// Makes this the program of a user's system: its library is the folder `scenarios` of the working
/// directory. Call it before the first scenario is parsed.
void set_own_system(std::string name);
/// Empty in brokersim itself.
const std::string& own_system();

/// The folders that are searched for a scenario name: those of the checkout. An installed program
/// outside a checkout searches the user's folder `scenarios` and the installed folders.
const std::vector<std::string>& library_roots();

/// The folder of the scenario library, without the regressions.
std::string library_folder();

/// Folder in which users write their scenarios.
std::string own_folder();

/// Path of the schema for editors.
std::string schema_path();

/// The scenario that the header of a planted bug's patch describes, as JSON; empty if it has none.
/// With the lines "# scenario: BASE" and "# canary: PROPERTY in SHARE of SEEDS", the patch counts
/// as a file of the library's folder `canaries`. "without KEY.." after SEEDS removes inherited keys
/// of `expect`.
std::string canary_of(const std::string& path, std::string_view patch);

/// paths: sorted. error: why no file was found, with a suggestion if a name is similar.
struct FoundScenarios {
    std::vector<std::string> paths;
    std::string error;
};

/// name_or_path: a file, a folder (all .json and .jsonc files in it that are scenarios, at any
/// depth, without hidden ones), or the name of a scenario in one of the folders `roots`. If two
/// files have the name, nothing is found (SCN215). A name that ends in "@SUFFIX" is one variant of
/// a matrix.
FoundScenarios find_scenario(const std::string& name_or_path,
                             const std::vector<std::string>& roots);

/// Lists every JSON file of a scenario in the folders and their subfolders, sorted by path. Throws
/// std::system_error if one cannot be listed, and so does find_scenario() for a folder.
std::vector<std::string> list_scenarios(const std::vector<std::string>& roots);

}  // namespace brokersim
