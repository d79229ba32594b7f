// Searches the folders of the library.
#include "scenarios/src/format/library.h"

#include "files/file_kind.h"
#include "files/folder_walk.h"
#include "files/installation.h"
#include "files/suggest.h"
#include "files/text_input.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

namespace brokersim {
namespace {

namespace fs = std::filesystem;

/// Whether a file in a folder is a scenario. The folders also contain the editor schema, pinned
/// failures and results, which may have been renamed, so the content decides in the end.
bool is_scenario(const fs::path& path) {
    std::string const extension = lower_case(path.extension().string());
    std::string const before = path.stem().extension().string();
    if ((extension != ".json" && extension != ".jsonc") || before == ".schema" ||
        before == ".repro") {
        return false;
    }
    constexpr std::size_t enough = 4096;
    std::expected<Text, std::string> const begin = read_text(path.string(), enough);
    return !begin || describe(kind_of(begin->text)).empty();
}

/// Whether the entry is a regular file or a broken link; the parser reports the latter.
bool may_be_file(const fs::directory_entry& entry) {
    std::error_code error;
    return entry.is_regular_file(error) || error;
}

enum class UnreadableFolder : std::uint8_t { skip, refuse };

/// Returns the sorted paths of the scenarios below `roots`. With `name`, opens only files of that
/// name.
std::vector<std::string> scenarios_below(const std::vector<std::string>& roots,
                                         std::optional<std::string_view> name,
                                         UnreadableFolder unreadable = UnreadableFolder::skip) {
    std::vector<std::string> paths;
    for (const std::string& root : roots) {
        FolderWalk const walk = walk_folder(root);
        if (unreadable == UnreadableFolder::refuse) {
            walk.require_complete();
        }
        for (const fs::directory_entry& entry : walk.entries) {
            if ((!name || entry.path().stem().native() == *name) && may_be_file(entry) &&
                is_scenario(entry.path())) {
                paths.push_back(entry.path().lexically_normal().string());
            }
        }
    }
    std::sort(paths.begin(), paths.end());
    paths.erase(std::unique(paths.begin(), paths.end()), paths.end());
    return paths;
}

/// Whether the library is the one that came with the program, because the working directory has
/// none.
bool uses_shared() {
    static bool const uses = [] {
        std::error_code ignored;
        bool const has_own = installed_files().empty()
                                 ? fs::is_directory("scenarios/library", ignored)
                                 : is_checkout();
        return !shared_files().empty() && !has_own;
    }();
    return uses;
}

std::string& own_system_name() {
    static std::string name;
    return name;
}

std::string shared_path(const std::string& path) {
    return uses_shared() ? shared_files() + "/" + path : path;
}

/// Its scenarios run only by name: they need optional modules, and some of them fail.
std::string systems_folder() {
    return shared_path("scenarios/systems");
}

}  // namespace

void set_own_system(std::string name) {
    own_system_name() = std::move(name);
}

const std::string& own_system() {
    return own_system_name();
}

const std::vector<std::string>& library_roots() {
    static const std::vector<std::string> roots = [] {
        if (!own_system().empty()) {
            return std::vector{library_folder()};
        }
        std::vector<std::string> found = {library_folder(), shared_path("scenarios/regressions")};
        if (uses_shared() && !scenarios_below({own_folder()}, std::nullopt).empty()) {
            found.insert(found.begin(), own_folder());
        }
        return found;
    }();
    return roots;
}

std::string library_folder() {
    return own_system().empty() ? shared_path("scenarios/library") : own_folder();
}

std::string own_folder() {
    return uses_shared() || !own_system().empty() ? "scenarios" : "scenarios/library/own";
}

std::string schema_path() {
    return shared_path("scenarios/scenario.v1.schema.json");
}

std::vector<std::string> list_scenarios(const std::vector<std::string>& roots) {
    return scenarios_below(roots, std::nullopt, UnreadableFolder::refuse);
}

FoundScenarios find_scenario(const std::string& name_or_path,
                             const std::vector<std::string>& roots) {
    FoundScenarios found;
    std::error_code ignored;
    if (fs::is_regular_file(name_or_path, ignored)) {
        found.paths.push_back(name_or_path);
        return found;
    }
    if (fs::is_directory(name_or_path, ignored)) {
        found.paths = list_scenarios({name_or_path});
        if (found.paths.empty()) {
            found.error = fmt::format("no scenario file in {}", name_or_path);
        }
        return found;
    }
    if (std::size_t const at = name_or_path.rfind('@'); at != std::string::npos) {
        found = find_scenario(name_or_path.substr(0, at), roots);
        for (std::string& path : found.paths) {
            path += name_or_path.substr(at);
        }
        return found;
    }
    found.paths = scenarios_below(roots, name_or_path);
    if (found.paths.empty()) {
        found.paths = scenarios_below({systems_folder()}, name_or_path);
    }
    if (found.paths.size() == 1) {
        return found;
    }
    if (found.paths.size() > 1) {
        found.error = fmt::format("SCN215: the name {} is used twice: {}", name_or_path,
                                  fmt::join(found.paths, ", "));
        found.paths.clear();
        return found;
    }
    if (fs::is_regular_file(name_or_path + ".json", ignored)) {
        found.error = fmt::format(
            "no scenario, file or folder is called {0}; did you mean {0}.json?", name_or_path);
        return found;
    }
    std::vector<std::string> names;
    std::vector<std::string> searched = roots;
    searched.push_back(systems_folder());
    for (const std::string& path : scenarios_below(searched, std::nullopt)) {
        names.push_back(fs::path{path}.stem().string());
    }
    std::vector<Candidate> candidates;
    for (const std::string& name : names) {
        candidates.push_back({name});
    }
    std::optional<std::string> const near = nearest(name_or_path, candidates);
    found.error = fmt::format("no scenario, file or folder is called {}{}", name_or_path,
                              near ? fmt::format("; did you mean {}?", *near) : "");
    return found;
}

}  // namespace brokersim
