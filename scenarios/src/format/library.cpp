// Searches the folders of the library.
#include "scenarios/src/format/library.h"

#include "files/escape.h"
#include "files/file_kind.h"
#include "files/folder_walk.h"
#include "files/installation.h"
#include "files/suggest.h"
#include "files/text_input.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <sstream>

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

/// Adds the patches that are canaries, if the library's canaries lie below one of `roots`.
void add_canaries(const std::vector<std::string>& roots, std::optional<std::string_view> name,
                  std::vector<std::string>& paths) {
    std::error_code error;
    fs::path const canaries = fs::canonical(library_folder() + "/canaries", error);
    if (error || !own_system_name().empty() ||
        std::ranges::none_of(roots, [&](const std::string& root) {
            fs::path const below = canaries.lexically_relative(fs::canonical(root, error));
            return !below.empty() && *below.begin() != "..";
        })) {
        return;
    }
    for (const fs::path& path : fs::directory_iterator{shared_path("faults/mutants"), error}) {
        if (path.extension() == ".patch" && (!name || path.stem().native() == *name) &&
            !canary_of(path, read_text(path).value_or(Text{}).text).empty()) {
            paths.push_back(path);
        }
    }
    std::ranges::sort(paths);
}

/// Their scenarios run only by name: they need optional modules or a cluster, and some of them
/// fail.
std::vector<std::string> folders_by_name() {
    return {shared_path("scenarios/systems"), shared_path("scenarios/live")};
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

std::string canary_of(const std::string& path, std::string_view patch) {
    std::map<std::string, std::string> header;
    std::istringstream lines{std::string{patch}};
    for (std::string mark, key, value;
         lines >> mark >> key && mark == "#" && std::getline(lines, value);) {
        header[key] += value;
    }
    std::string property;
    std::string share;
    std::string seeds;
    std::string word;
    std::istringstream canary{header["canary:"]};
    if (!(canary >> property >> word >> share >> word >> seeds)) {
        return "";
    }
    std::string removed = R"("holds": null)";
    for (canary >> word; canary >> word;) {  // after "without"
        removed += ", " + json_quoted(word) + ": null";
    }
    std::istringstream{header["id:"]} >> word;
    std::string base;
    std::istringstream{header["scenario:"]} >> base;
    return fmt::format(R"({{
  "format": 1,
  "name": {0},
  "why": {1},
  "covers": [{2}],
  "tags": ["canary", "pr"],
  "extends": {3},
  "plant": [{2}],
  "run": {{"seeds": {{"count": {6}}}}},
  "expect": {{{7}, "violates": {4}, "in_seeds": {{"at_least": {5}, "of": {6}}}}}
}}
)",
                       json_quoted(fs::path{path}.stem().string()),
                       json_quoted("Canary:" + header["title:"]), json_quoted(word),
                       json_quoted("../../scenarios/library/" + base), json_quoted(property), share,
                       seeds, removed);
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
        add_canaries({name_or_path}, std::nullopt, found.paths);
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
    add_canaries(roots, name_or_path, found.paths);
    if (found.paths.empty()) {
        found.paths = scenarios_below(folders_by_name(), name_or_path);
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
    searched.append_range(folders_by_name());
    std::vector<std::string> all = scenarios_below(searched, std::nullopt);
    add_canaries(roots, std::nullopt, all);
    for (const std::string& path : all) {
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
