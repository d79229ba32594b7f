// Mirrors the originals' folder tree below the campaign's folder, so relative paths still resolve.
#include "sim/campaign/kept_scenarios.h"

#include "files/write_file.h"
#include "scenarios/parser.h"
#include "scenarios/src/format/extends.h"
#include "sim/process/exit_code.h"

#include <algorithm>
#include <expected>
#include <filesystem>
#include <map>
#include <vector>

namespace brokersim {
namespace {

std::filesystem::path place_of(const std::string& folder, const std::filesystem::path& path) {
    std::error_code error;
    std::filesystem::path const whole = std::filesystem::absolute(path, error).lexically_normal();
    return std::filesystem::path{folder} / "scenarios" / whole.relative_path();
}

/// The files that the scenario at `path` refers to, except the scenarios that it extends.
std::vector<std::string> attachments_of(const std::string& path) {
    std::vector<std::string> paths;
    ParseOutcome const outcome = parse_scenario(path);
    if (outcome.scenario) {
        for (const Regression& regression : outcome.scenario->regressions) {
            paths.push_back(regression.repro);
        }
        paths.push_back(outcome.scenario->cluster.image);
    }
    std::erase(paths, "");
    return paths;
}

}  // namespace

void keep_scenarios(const std::string& folder, const reports::Manifest& manifest) {
    std::map<std::string, std::expected<std::string, std::string>> contents;  // by path
    for (const reports::CampaignScenario& scenario : manifest.scenarios) {
        SourceTree const source = load_source(scenario.path);
        if (!source.root || std::ranges::any_of(source.files, [](const SourceFile& file) {
                return file.text.empty();
            })) {
            fail_with(ExitCode::environment, "{} can no longer be read", scenario.path);
        }
        for (const SourceFile& file : source.files) {
            // The copy refers to the scenarios that it extends by path, because a library name
            // would resolve to the original file and not to its copy.
            if (!contents.contains(file.path)) {
                contents.emplace(file.path, with_paths_of_bases(file));
            }
        }
        for (const std::string& path : attachments_of(scenario.path)) {
            contents.emplace(path, read_bytes(path));
        }
    }
    for (const auto& [path, content] : contents) {
        std::filesystem::path const copy = place_of(folder, path);
        std::error_code error;
        std::filesystem::create_directories(copy.parent_path(), error);
        require_written(
            write_file(copy, value_or_fail(content, ExitCode::environment, "cannot read " + path)),
            copy);
    }
}

std::string kept_path(const std::string& folder, const reports::Manifest& manifest,
                      const std::string& path) {
    ChildPath const child = split_child(path);
    std::string const copy =
        place_of(folder, std::filesystem::path{manifest.directory} / child.path).string();
    std::error_code error;
    if (!std::filesystem::exists(copy, error)) {
        return path;
    }
    return child.suffix.empty() ? copy : copy + "@" + child.suffix;
}

}  // namespace brokersim
